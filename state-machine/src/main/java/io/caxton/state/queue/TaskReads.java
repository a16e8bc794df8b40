package io.caxton.state.queue;

import io.caxton.state.label.Labels;
import io.caxton.state.order.TaskTerms;
import io.caxton.state.view.State;
import io.caxton.v1.CountTasksResponse.StateCount;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskLineage;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists and counts of tasks. Each goes through all tasks of the fleet that are in memory. */
public final class TaskReads {
  private TaskReads() {}

  /** The tasks that match a filter. */
  public static TaskScan scan(State state, String fleet, TaskFilter filter) {
    return new TaskScan(state, fleet, filter);
  }

  /** Empty if the task does not exist or has no known parent. */
  public static Optional<TaskLineage> lineage(State state, String fleet, String taskId) {
    return Optional.ofNullable(state.tasks(fleet).get(taskId))
        .flatMap(Lineages.in(state.fleet(fleet))::of);
  }

  /** How many of the matching tasks are dead letters. */
  public static long countDeadLetters(State state, String fleet, TaskFilter filter) {
    TaskFilter letters = filter.toBuilder().setDeadLettersOnly(true).build();
    return new TaskScan(state, fleet, letters).count()[TaskState.TASK_STATE_DEAD_VALUE];
  }

  /** How many match, by state in the order of the states' numbers, zeros left out. */
  public static List<StateCount> count(State frozen, String fleet, TaskFilter filter) {
    long[] counts = new TaskScan(frozen, fleet, filter).count();
    List<StateCount> byState = new ArrayList<>();
    for (TaskState taskState : TaskState.values()) {
      if (taskState != TaskState.UNRECOGNIZED && counts[taskState.getNumber()] > 0) {
        byState.add(
            StateCount.newBuilder()
                .setState(taskState)
                .setCount(counts[taskState.getNumber()])
                .build());
      }
    }
    return byState;
  }

  /** True if the task meets the conditions that need nothing but the task. */
  static boolean matches(Task task, TaskFilter filter) {
    return (filter.getQueue().isEmpty() || filter.getQueue().equals(task.getQueue()))
        && (filter.getStatesCount() == 0 || filter.getStatesList().contains(task.getState()))
        && (filter.getAgentId().isEmpty() || filter.getAgentId().equals(task.getAgentId()))
        && (filter.getIdPrefix().isEmpty() || task.getId().startsWith(filter.getIdPrefix()))
        && (!filter.getPausedOnly() || task.hasPause())
        && (filter.getVersion().isEmpty() || filter.getVersion().equals(task.getVersion()))
        && task.getSubmittedWallMillis() >= filter.getSinceWallMillis()
        && (filter.getWaitsFor().isEmpty() || TaskTerms.waits(task).contains(filter.getWaitsFor()))
        && Labels.match(task.getLabelsList(), filter.getLabelsList());
  }

  static boolean hasAncestors(Task task, TaskFilter filter, Lineages lineages) {
    String parent = filter.getParentTaskId();
    String root = filter.getRootTaskId();
    if (parent.isEmpty() && root.isEmpty() && filter.getRootLabelsCount() == 0) {
      return true;
    }
    TaskLineage lineage =
        lineages
            .of(task)
            .orElseGet(
                () -> TaskLineage.newBuilder().addAllRootLabels(task.getLabelsList()).build());
    return (parent.isEmpty() || parent.equals(lineage.getParentTaskId()))
        && (root.isEmpty() || root.equals(lineage.getRootTaskId()))
        && Labels.match(lineage.getRootLabelsList(), filter.getRootLabelsList());
  }
}
