package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.hash.Hash64;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskLineage;
import io.caxton.v1.TaskOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds the ancestors of tasks. Each function returns null for an unknown id. */
public record Lineages(
    Function<String, Task> tasks,
    Function<String, StoredRun> runs,
    Function<String, TaskGroup> groups) {
  /**
   * Limits the look-ups for tasks from below feature level 12, which name only their parent's run.
   */
  private static final int DEPTH_MAX = 64;

  /** Keeps the rows of an endless chain of children small. */
  private static final int ANCESTORS_MAX = 32;

  /** Tells a task from others that have had its id. It is stored, so it must not change. */
  public static long identity(TaskOrBuilder task) {
    return identity(task.getId(), TaskMaker.origin(task));
  }

  public static long identity(String taskId, long origin) {
    return Hash64.of(taskId, Hash64.mix(origin));
  }

  public static Lineages in(FleetView fleet) {
    return new Lineages(
        fleet.table(FleetTable.TASKS)::get,
        fleet.table(FleetTable.RUNS)::get,
        fleet.table(FleetTable.GROUPS)::get);
  }

  public static Lineages in(Fleet fleet) {
    return new Lineages(
        fleet.tasks()::get, fleet.table(FleetTable.RUNS)::get, fleet.table(FleetTable.GROUPS)::get);
  }

  /** Empty for a task without a known parent. */
  public Optional<TaskLineage> of(TaskOrBuilder task) {
    return of(task, DEPTH_MAX);
  }

  private Optional<TaskLineage> of(TaskOrBuilder task, int depth) {
    if (task.hasLineage()) {
      return Optional.of(task.getLineage());
    }
    return parentRunId(task)
        .filter(id -> depth > 0 && !id.isEmpty())
        .map(runs)
        // Another task may have taken the id of a parent that has expired.
        .flatMap(
            run ->
                Optional.ofNullable(tasks.apply(run.getSubject()))
                    .filter(
                        parent ->
                            parent.getRunId().equals(run.getId())
                                || parent.getSubmittedWallMillis()
                                    <= task.getSubmittedWallMillis()))
        .map(parent -> below(parent, depth - 1));
  }

  public TaskLineage below(Task parent) {
    return below(parent, DEPTH_MAX);
  }

  private TaskLineage below(Task parent, int depth) {
    TaskLineage.Builder lineage =
        of(parent, depth)
            .map(TaskLineage::toBuilder)
            .orElseGet(
                () ->
                    TaskLineage.newBuilder()
                        .setRootTaskId(parent.getId())
                        .addAllRootLabels(parent.getLabelsList()))
            .setParentTaskId(parent.getId());
    List<Long> ancestors = new ArrayList<>(lineage.getAncestorsList());
    parent.getCopiedFromList().stream()
        .filter(original -> !lineage.getAncestorsList().contains(original))
        .forEach(ancestors::add);
    ancestors.add(identity(parent));
    while (ancestors.size() > ANCESTORS_MAX) {
      ancestors.remove(ANCESTORS_MAX / 2);
    }
    return lineage.clearAncestors().addAllAncestors(ancestors).build();
  }

  private Optional<String> parentRunId(TaskOrBuilder task) {
    return task.getGroupId().isEmpty()
        ? Optional.of(task.getParentRunId())
        : Optional.ofNullable(groups.apply(task.getGroupId())).map(TaskGroup::getRunId);
  }
}
