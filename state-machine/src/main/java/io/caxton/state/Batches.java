package io.caxton.state;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.List;

/**
 * Splits a batch of independent items that exceeds the work limit into several commands, and joins
 * their replies. The caller gets one response, as if one command had applied every item.
 */
public final class Batches {
  /** The reply to a command that was not executed because its record was full. It is not stored. */
  public static final Reply RECORD_FULL = Refusals.reply(Refusals.of(ErrorReason.OVERLOADED, ""));

  private Batches() {}

  /** The path to the items of each request whose handler calls {@code WorkLimit.admits}. */
  private static List<String> itemsPath(Command command) {
    return switch (command.getRequestCase()) {
      case SUBMIT_TASKS -> List.of("tasks");
      case EXTEND_TASKS -> List.of("extensions");
      case COMPLETE_TASKS -> List.of("completions");
      case FAIL_TASKS -> List.of("failures");
      case RELEASE_TASKS -> List.of("releases");
      case CANCEL_TASKS, CHANGE_FOUND_TASKS -> List.of("task_ids");
      case REDRIVE_TASKS, PURGE_DEAD_TASKS -> List.of("selection", "task_ids");
      case ADVANCE_RUNS -> List.of("items");
      case SIGNAL_TASKS -> List.of("signals");
      case SEND_MESSAGES, ACK_MESSAGES, SETTLE_DEAD_MESSAGES -> List.of("messages");

      default -> throw new IllegalStateException(command.getRequestCase() + " cannot be split");
    };
  }

  private static List<?> items(Command command) {
    Object value = command.getField(requestField(command));
    for (String name : itemsPath(command)) {
      value = ((Message) value).getField(field((Message) value, name));
    }
    return (List<?>) value;
  }

  static Command before(Command command, int index) {
    return withItems(command, items(command).subList(0, index));
  }

  static Command from(Command command, int index) {
    List<?> items = items(command);
    return withItems(command, items.subList(index, items.size()));
  }

  private static Command withItems(Command command, List<?> items) {
    Command.Builder changed = command.toBuilder();
    Message.Builder holder = changed.getFieldBuilder(requestField(command));
    List<String> path = itemsPath(command);
    for (String name : path.subList(0, path.size() - 1)) {
      holder = holder.getFieldBuilder(field(holder, name));
    }
    holder.setField(field(holder, path.getLast()), items);
    return changed.build();
  }

  /** Appends the reply to the remainder of {@code earlier}, which may be the default instance. */
  public static Reply join(Reply earlier, Reply later) {
    if (!earlier.hasRemainder()) {
      return later;
    }
    Reply.Builder joined = earlier.toBuilder().clearRemainder();
    if (later.hasRefusal()) {
      rejectEach(joined, items(earlier.getRemainder()), later.getRefusal());
      return joined.build();
    }
    joined.mergeFrom(later);
    if (later.hasChangeFoundTasks()) {
      joined
          .getChangeFoundTasksBuilder()
          .setChanged(
              earlier.getChangeFoundTasks().getChanged()
                  + later.getChangeFoundTasks().getChanged());
    }
    return joined.build();
  }

  /** An error for the whole request would deny that its earlier items were applied. */
  private static void rejectEach(Reply.Builder reply, List<?> items, Refusal refusal) {
    Message.Builder response =
        reply.getFieldBuilder(
            Reply.getDescriptor().findFieldByNumber(reply.getReplyCase().getNumber()));
    FieldDescriptor results = field(response, reply.hasChangeFoundTasks() ? "refused" : "results");
    for (Object item : items) {
      Message.Builder result = response.newBuilderForField(results);
      if (item instanceof String id && field(result, "task_id") != null) {
        result.setField(field(result, "task_id"), id);
      }
      response.addRepeatedField(
          results, result.setField(field(result, "refusal"), refusal).build());
    }
  }

  private static FieldDescriptor requestField(Command command) {
    return Command.getDescriptor().findFieldByNumber(command.getRequestCase().getNumber());
  }

  private static FieldDescriptor field(MessageOrBuilder message, String name) {
    return message.getDescriptorForType().findFieldByName(name);
  }
}
