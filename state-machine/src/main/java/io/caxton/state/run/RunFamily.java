package io.caxton.state.run;

import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.EntryKind;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the repair of runs that are each other's parents and children, for a command or a preview.
 */
final class RunFamily {
  private static final int GENERATIONS_MAX = 1_000;

  /**
   * The failed ancestors that must wait for a resumed child again, or why the child must not run.
   * An {@code undecided} run has yet to handle or raise the failure.
   */
  record Ancestors(List<Task> reopened, String objection, Optional<StoredRun> undecided) {}

  private final FleetRows fleet;
  private final Function<String, RunHistory> histories;
  private final LongConsumer onRead;
  private final List<String> forced;

  /** By task id, because a parent can have thousands of children. */
  private final Map<String, Set<String>> retried = new HashMap<>();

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
    return waiting(runId, fromIndex).filter(entry -> entry.getKind() == EntryKind.ENTRY_KIND_CHILD);
  }

  Stream<RecordedEffect> waiting(String runId, int fromIndex) {
    byte[] prefix = HistoryKeys.waiting(runId).build();
    return histories
        .apply(runId)
        .effects()
        .scan(
            prefix,
            HistoryKeys.waiting(runId).number(fromIndex).build(),
            IndexKey.after(prefix),
            false);
  }

  /** The handler of a run that has not failed may be in a worker, and has seen its failures. */
  Optional<String> objectionToRetry(Task task) {
    if (forced.isEmpty()
        || task.getRunId().isEmpty()
        || !task.hasPause()
        || TaskPhase.hasFailed(task)) {
      return Optional.empty();
    }
    RepairPlan plan = plan(task);
    return plan.decisions.keySet().stream()
        .filter(plan::retries)
        .filter(plan::isForced)
        .findFirst()
        .map(
            key ->
                "has not failed, so --retry cannot repeat '"
                    + key
                    + "'; resume it without that option, or cancel it");
  }

  Ancestors ancestors(Task failed) {
    List<Task> reopened = new ArrayList<>();
    Task child = failed;
    for (int i = 0;
        i < GENERATIONS_MAX && TaskPhase.hasFailed(child) && !child.getParentRunId().isEmpty();
        i++) {
      RunHistory history = histories.apply(child.getParentRunId());
      String key = child.getParentKey();
      RecordedEffect entry = history.find(key).orElse(RecordedEffect.getDefaultInstance());
      Task parent = task(history.run().getSubject());
      boolean ended =
          parent == null
              || !parent.getRunId().equals(child.getParentRunId())
              || (TaskPhase.isFinished(parent) && !TaskPhase.isDeadLetter(parent));
      if (!ended
          && (Entries.isWaiting(entry) || (TaskPhase.hasFailed(parent) && retries(parent, key)))) {
        if (!Entries.isWaiting(entry)) {
          reopened.add(parent);
        }
        child = parent;
        continue;
      }
      boolean reported =
          child.getReportedToParent()
              || (Entries.isSettled(entry)
                  && entry.getEndedWallMillis() < history.run().getEndedWallMillis());
      if (entry.getDetached()
          || RepairPlan.matches(forced, key)
          || (ended && !reported && !mayHaveGivenUp(history, entry))) {
        break;
      }
      if (ended || TaskPhase.hasFailed(parent)) {
        return rejection(
            history.run().getSubject(),
            key,
            ended ? "has ended without it" : "has acted on the failure",
            Optional.empty());
      }
      return rejection(
          parent.getId(),
          key,
          "may still handle the failure, and will resume it if it does not",
          Optional.of(history.run()));
    }
    // Only the members of a run's group have both.
    if (TaskPhase.isDeadLetter(child)
        && !child.getGroupId().isEmpty()
        && child.getOriginWallMillis() != 0) {
      String key = child.getGroupId().substring(child.getGroupId().indexOf('/') + 1);
      if (!RepairPlan.matches(forced, key)) {
        return rejection("", key, "has counted the failure in that group", Optional.empty());
      }
    }
    return new Ancestors(reopened, "", Optional.empty());
  }

  /** A parent that saw another outcome after starting a child may have replaced it. */
  private static boolean mayHaveGivenUp(RunHistory parent, RecordedEffect child) {
    byte[] prefix = HistoryKeys.outcomes(child.getRunId()).build();
    byte[] from =
        HistoryKeys.outcomes(child.getRunId()).number(child.getOrigin().getTurn()).build();
    return child.hasOrigin()
        && parent
            .effects()
            .scan(prefix, from, IndexKey.after(prefix), false)
            .limit(1)
            .anyMatch(
                next ->
                    !next.getCancelled()
                        && next.getEndedWallMillis() <= parent.run().getEndedWallMillis());
  }

  private static Ancestors rejection(
      String parentId, String key, String why, Optional<StoredRun> undecided) {
    return new Ancestors(
        List.of(),
        "is not resumed, because the run "
            + (parentId.isEmpty() ? "" : parentId + ' ')
            + "that started '"
            + key
            + "' "
            + why
            + "; to run it anyway, resume it with --retry "
            + key,
        undecided);
  }

  private boolean retries(Task parent, String key) {
    return retried
        .computeIfAbsent(
            parent.getId(),
            unused -> {
              RepairPlan plan = plan(parent);
              return plan.decisions.keySet().stream()
                  .filter(plan::retries)
                  .collect(Collectors.toSet());
            })
        .contains(key);
  }
}
