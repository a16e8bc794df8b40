package io.caxton.state.run;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.Keyed;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which entries a fork reuses. The preview and the fork share it, so that they agree. */
public final class ForkPlan {
  /** One command copies the entries, and they stay on the heap until the next snapshot. */
  private static final long BYTES_MAX = 64 << 20;

  private final Task task;
  private final RunHistory history;
  private final String fromKey;
  private Optional<RecordedEffect> from = Optional.empty();
  private long bytes;

  ForkPlan(Task task, RunHistory history, String fromKey) {
    this.task = task;
    this.history = history;
    this.fromKey = fromKey;
    Iterator<RecordedEffect> entries = history.entries().iterator();
    while (!fromKey.isEmpty() && bytes <= BYTES_MAX && entries.hasNext()) {
      RecordedEffect entry = entries.next();
      bytes += entry.getSerializedSize();
      if (from.isEmpty() && entry.getKey().equals(fromKey)) {
        from = Optional.of(entry);
      }
    }
  }

  public static ForkPlan of(FleetView fleet, Task task, String fromKey) {
    return new ForkPlan(task, RunHistory.of(fleet, task.getRunId()), fromKey);
  }

  /** The size of the history that was read for the plan. */
  long bytes() {
    return bytes;
  }

  public Optional<Refusal> check() {
    if (!TaskPhase.isFinished(task)) {
      return Optional.of(
          Refusals.inUse(
              "task", task.getId(), "has not finished; wait for it or cancel it before forking"));
    }
    if (!task.getRedrivenTo().isEmpty()) {
      return Optional.of(
          Refusals.inUse("task", task.getId(), "was redriven as " + task.getRedrivenTo()));
    }
    if (bytes > BYTES_MAX) {
      return Optional.of(Refusals.limit("bytes of a forked run", BYTES_MAX));
    }
    if (!fromKey.isEmpty() && from.isEmpty()) {
      return Optional.of(
          Refusals.of(
                  ErrorReason.NOT_FOUND,
                  "task \""
                      + task.getId()
                      + "\" has recorded nothing under the key '"
                      + fromKey
                      + "'")
              .toBuilder()
              .setField("from_key")
              .build());
    }
    return reused()
        .filter(RecordedEffect::getErased)
        .min(Comparator.comparingLong(RecordedEffect::getBegunPosition))
        .map(
            entry ->
                Refusals.of(
                        ErrorReason.INVALID_ARGUMENT,
                        "the fork would reuse the outcome of '"
                            + entry.getKey()
                            + "', which was erased; fork from that key or an earlier one")
                    .toBuilder()
                    .setField("from_key")
                    .build());
  }

  /** Whether the task may have had an input that it no longer has. */
  public boolean needsPayload() {
    return task.getPayload().isEmpty()
        && task.getState() != TaskState.TASK_STATE_DEAD
        && !history.run().getEmptyInput();
  }

  public Stream<Keyed<RecordedEffect>> preview(ByteString after) {
    return history
        .entries(after)
        .map(
            row ->
                row.map(
                    entry ->
                        Entries.withoutContent(entry).toBuilder()
                            .setReused(reuses(entry))
                            .build()));
  }

  Stream<RecordedEffect> reused() {
    return from.isEmpty() ? Stream.empty() : history.entries().filter(this::reuses);
  }

  private boolean reuses(RecordedEffect entry) {
    if (from.isEmpty()) {
      return false;
    }
    RecordedEffect first = from.get();
    // Only an open question has no position, and nothing can have followed it.
    long cut =
        first.getBegunPosition() == 0 && first.hasQuestion()
            ? Long.MAX_VALUE
            : first.getBegunPosition();
    boolean earlier =
        (entry.getDerived() || first.getDerived())
            ? entry.getBegunPosition() < cut
            : entry.getIndex() < first.getIndex();
    // A step is recorded after the entries that are nested in it.
    if (!earlier
        || !Entries.isSettled(entry)
        || (first.getKind() == EntryKind.ENTRY_KIND_STEP
            && entry.getKey().startsWith(fromKey + '/'))) {
      return false;
    }
    // Work that overlapped the first entry is reused if it succeeded and did not enclose that
    // entry.
    return entry.getEndedPosition() <= cut
        || (entry.getState() == EffectState.EFFECT_STATE_DONE
            && entry.getKind() != EntryKind.ENTRY_KIND_CLEANUP
            && !Entries.isJoin(entry)
            && !fromKey.startsWith(entry.getKey() + '/'));
  }
}
