package io.caxton.state.run;

import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.EntryKind;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Plans the repair of runs that are each other's parents and children, for a command or a preview.
 */
final class RunFamily {
  private static final int GENERATIONS_MAX = 1_000;

  /**
   * The failed ancestors that must wait for a resumed child again, or why the child must not run.
   */
  record Ancestors(List<Task> reopened, String objection) {}

  private final FleetRows fleet;
  private final Function<String, RunHistory> histories;
  private final LongConsumer onRead;
  private final List<String> forced;

  // The children of one parent usually follow each other.
  private String plannedId = "";
  private RepairPlan planned;

  RunFamily(
      FleetRows fleet,
      Function<String, RunHistory> histories,
      LongConsumer onRead,
      List<String> forced) {
    this.fleet = fleet;
    this.histories = histories;
    this.onRead = onRead;
    this.forced = forced;
  }

  RepairPlan plan(Task failed) {
    return plan(
        failed.getRunId(),
        failed.getFailuresCount() == 0
            ? FailedAttempt.getDefaultInstance()
            : failed.getFailuresList().getLast());
  }

  RepairPlan plan(String runId, FailedAttempt last) {
    HistoryOutline outline = new HistoryOutline(histories.apply(runId));
    onRead.accept(outline.bytes());
    return new RepairPlan(
        outline,
        last,
        forced,
        id ->
            child(runId, id)
                .filter(
                    child ->
                        child.getState() != TaskState.TASK_STATE_DEAD
                            || TaskPhase.isDeadLetter(child))
                .isPresent());
  }

  /**
   * Follows the redrives of earlier feature levels. A fork's copy of an entry has no child of its
   * own.
   */
  Optional<Task> child(String parentRunId, String id) {
    Task task = task(id);
    for (int i = 0; i < GENERATIONS_MAX && task != null && !task.getRedrivenTo().isEmpty(); i++) {
      task = task(task.getRedrivenTo());
    }
    return Optional.ofNullable(task).filter(child -> child.getParentRunId().equals(parentRunId));
  }

  private Task task(String id) {
    Task task = fleet.row(FleetTable.TASKS, id);
    onRead.accept(task == null ? 0 : task.getSerializedSize());
    return task;
  }

  /** The entries of the children that the run waits for, from this index on. */
  Stream<RecordedEffect> awaitedChildren(String runId, int fromIndex) {
    byte[] prefix = HistoryKeys.waiting(runId).build();
    return histories
        .apply(runId)
        .effects()
        .scan(
            prefix,
            HistoryKeys.waiting(runId).number(fromIndex).build(),
            IndexKey.after(prefix),
            false)
        .filter(entry -> entry.getKind() == EntryKind.ENTRY_KIND_CHILD);
  }

  Ancestors ancestors(Task failed) {
    List<Task> reopened = new ArrayList<>();
    Task child = failed;
    for (int i = 0;
        i < GENERATIONS_MAX && TaskPhase.isDeadLetter(child) && !child.getParentRunId().isEmpty();
        i++) {
      RunHistory history = histories.apply(child.getParentRunId());
      String key = child.getParentKey();
      RecordedEffect entry = history.find(key).orElse(RecordedEffect.getDefaultInstance());
      Task parent = task(history.run().getSubject());
      String objection = "";
      if (parent == null
          || !parent.getRunId().equals(child.getParentRunId())
          || (TaskPhase.isFinished(parent) && !TaskPhase.isDeadLetter(parent))) {
        if (!child.getReportedToParent()
            && entry.getEndedWallMillis() >= history.run().getEndedWallMillis()) {
          break;
        }
        objection = "has ended without it";
      } else if (!Entries.isWaiting(entry)) {
        if (!TaskPhase.hasFailed(parent)) {
          objection = "is still unfinished and may handle the failure";
        } else if (retries(parent, key)) {
          reopened.add(parent);
        } else {
          objection = "has acted on the failure";
        }
      }
      if (!objection.isEmpty()) {
        return new Ancestors(
            reopened,
            entry.getDetached() || RepairPlan.matches(forced, key)
                ? ""
                : "is not resumed, because the run that started '"
                    + key
                    + "' "
                    + objection
                    + "; to run it anyway, resume it with --retry "
                    + key);
      }
      child = parent;
    }
    return new Ancestors(reopened, "");
  }

  private boolean retries(Task parent, String key) {
    if (!plannedId.equals(parent.getId())) {
      plannedId = parent.getId();
      planned = plan(parent);
    }
    return planned.retries(key);
  }
}
