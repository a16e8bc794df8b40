package io.caxton.server.error;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.wording.Wording;
import io.caxton.v1.AdvanceRunsResponse;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.CompleteTasksResponse;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictKind;
import io.caxton.v1.ItemResult;
import io.caxton.v1.Refusal;
import io.caxton.v1.RunResult;
import io.caxton.v1.Saga;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleState;
import io.caxton.v1.SkippedCheckpoint;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitTasksResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Applies {@link Wording} to the per-item errors and stored causes anywhere in a response. */
public final class ResponseWording {
  private static final Set<Descriptor> WITH_TEXT =
      Set.of(
          Refusal.getDescriptor(),
          Conflict.getDescriptor(),
          Saga.getDescriptor(),
          Schedule.getDescriptor(),
          Checkpoint.getDescriptor(),
          SkippedCheckpoint.getDescriptor());

  /** For each message type, the fields that can lead to stored text. No others are visited. */
  private static final Map<Descriptor, List<FieldDescriptor>> FIELDS = new ConcurrentHashMap<>();

  private ResponseWording() {}

  /** Returns the same instance if the response contains no stored text. */
  @SuppressWarnings("unchecked") // A message's builder builds the same type.
  public static <T> T of(T response) {
    if (!(response instanceof Message message) || isSuccessfulBatch(message)) {
      return response;
    }
    return (T) rewordText(rewordFields(message));
  }

  /** Spares the most frequent responses the reflection. */
  private static boolean isSuccessfulBatch(Message response) {
    return switch (response) {
      case SubmitTasksResponse batch -> none(batch.getResultsList(), SubmitResult::hasRefusal);
      case CompleteTasksResponse batch -> none(batch.getResultsList(), ItemResult::hasRefusal);
      case AdvanceRunsResponse batch -> none(batch.getResultsList(), RunResult::hasRefusal);
      default -> false;
    };
  }

  private static <T> boolean none(List<T> items, Predicate<T> matches) {
    for (int i = 0; i < items.size(); i++) {
      if (matches.test(items.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static Message rewordText(Message message) {
    return switch (message) {
      case Refusal refusal ->
          refusal.toBuilder().setMessage(Wording.of(refusal.getMessage())).build();
      case Conflict conflict -> rewordConflict(conflict);
      case Saga saga -> saga.toBuilder().setCause(Wording.of(saga.getCause())).build();
      // The note of a paused schedule is the user's own text.
      case Schedule schedule when schedule.getState() == ScheduleState.SCHEDULE_STATE_ENDED ->
          schedule.toBuilder().setNote(Wording.of(schedule.getNote())).build();
      case Checkpoint checkpoint ->
          checkpoint.toBuilder().setDamage(Wording.of(checkpoint.getDamage())).build();
      case SkippedCheckpoint skipped ->
          skipped.toBuilder().setCause(Wording.of(skipped.getCause())).build();

      default -> message;
    };
  }

  private static Conflict rewordConflict(Conflict conflict) {
    Conflict.Builder shown = conflict.toBuilder().setCause(Wording.of(conflict.getCause()));
    // The sides of other conflicts are user data.
    if (conflict.getKind() == ConflictKind.CONFLICT_KIND_STEP) {
      shown.getSidesBuilderList().forEach(side -> side.setText(Wording.of(side.getText())));
    }
    return shown.build();
  }

  private static Message rewordFields(Message message) {
    Message result = message;
    for (FieldDescriptor field :
        FIELDS.computeIfAbsent(message.getDescriptorForType(), ResponseWording::fieldsToVisit)) {
      if (field.isRepeated() || message.hasField(field)) {
        Object stored = message.getField(field);
        Object shown =
            stored instanceof List<?> items
                ? items.stream().map(ResponseWording::of).toList()
                : of(stored);
        if (!shown.equals(stored)) {
          result = result.toBuilder().setField(field, shown).build();
        }
      }
    }
    return result;
  }

  private static List<FieldDescriptor> fieldsToVisit(Descriptor type) {
    return type.getFields().stream().filter(field -> leadsToText(field, new HashSet<>())).toList();
  }

  private static boolean leadsToText(FieldDescriptor field, Set<Descriptor> seen) {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      return false;
    }
    Descriptor type = field.getMessageType();
    return WITH_TEXT.contains(type)
        || (seen.add(type)
            && type.getFields().stream().anyMatch(inner -> leadsToText(inner, seen)));
  }
}
