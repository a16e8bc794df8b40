package io.caxton.state.queue;

import io.caxton.state.order.TaskGlance;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.PackGroup;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowsView;
import io.caxton.state.table.LayeredRows;
import io.caxton.state.view.State;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Goes through the tasks of a fleet that match a filter. Of those that are packed it makes messages
 * only where the filter asks for more than queue and state.
 */
public final class TaskScan {
  private static final Comparator<Task> BY_SUBMISSION =
      Comparator.comparingLong(Task::getSubmittedPosition)
          .thenComparingInt(Task::getSubmittedIndex);

  private final Map<String, Task> messages;
  private final List<RowsView> packed;
  private final LayeredRows<Task> layered;
  private final TaskFilter filter;
  // None that was submitted later matches.
  private final long submittedWallMillisMax;
  private final TaskGlance glance = new TaskGlance();

  private TaskScan(
      Map<String, Task> messages,
      List<RowsView> packed,
      LayeredRows<Task> layered,
      TaskFilter filter,
      long submittedWallMillisMax) {
    this.messages = messages;
    this.packed = packed;
    this.layered = layered;
    this.filter = filter;
    this.submittedWallMillisMax = submittedWallMillisMax;
  }

  /** Those of the fleet; their age counts up to the state's wall time. */
  static TaskScan of(State state, String fleet, TaskFilter filter) {
    long age = filter.getAgeMinMillis();
    return of(state.tasks(fleet), filter, age == 0 ? Long.MAX_VALUE : state.wallMillis() - age);
  }

  /** Of any age. */
  public static TaskScan of(Map<String, Task> tasks, TaskFilter filter) {
    return of(tasks, filter, Long.MAX_VALUE);
  }

  @SuppressWarnings("unchecked") // Tasks are what the map has.
  private static TaskScan of(
      Map<String, Task> tasks, TaskFilter filter, long submittedWallMillisMax) {
    if (tasks instanceof LayeredRows<?> rows) {
      LayeredRows<Task> layered = (LayeredRows<Task>) rows;
      return new TaskScan(
          layered.messages(), layered.packedParts(), layered, filter, submittedWallMillisMax);
    }
    return new TaskScan(tasks, List.of(), null, filter, submittedWallMillisMax);
  }

  private boolean matches(Task task) {
    return task.getSubmittedWallMillis() <= submittedWallMillisMax
        && TaskReads.matches(task, filter);
  }

  /** Gives all that match, in no order, but for those that cannot be among the first. */
  void into(FirstTasks first) {
    for (Task task : messages.values()) {
      if (matches(task)) {
        first.add(ListedTask.of(task));
      }
    }
    packed.forEach(rows -> into(first, rows));
  }

  private void into(FirstTasks first, RowsView rows) {
    rows.forEach(
        group -> mayMatch(group) && first.mayTake(group),
        (number, row) -> {
          if (mayMatch(row) && first.mayTake(glance.submittedPosition()) && restMatches(row)) {
            first.add(listed(rows, number, row));
          }
        },
        group -> group.isBySubmission() && !first.mayTake(glance.submittedPosition()));
  }

  /** As {@link #into}, and gives how many match: rows in memory are looked at once for both. */
  long countInto(FirstTasks first) {
    long[] counts = new long[TaskState.values().length];
    for (Task task : messages.values()) {
      if (matches(task)) {
        counts[task.getStateValue()]++;
        first.add(ListedTask.of(task));
      }
    }
    for (RowsView rows : packed) {
      if (rows instanceof DiskSegment.View) {
        count(rows, counts, (number, row) -> {});
        into(first, rows);
      } else {
        count(
            rows,
            counts,
            (number, row) -> {
              if (first.mayTake(glance.submittedPosition())) {
                first.add(listed(rows, number, row));
              }
            });
      }
    }
    return Arrays.stream(counts).sum();
  }

  private ListedTask listed(RowsView rows, int number, RowBytes row) {
    return new ListedTask(
        glance.submittedPosition(),
        glance.submittedIndex(),
        null,
        rows.later(number, glanceTells() ? row : row.copy()));
  }

  private boolean restMatches(RowBytes row) {
    return glanceTells() || TaskReads.matches(layered.parse(row), filter);
  }

  private boolean glanceTells() {
    return filter.getAgentId().isEmpty()
        && filter.getIdPrefix().isEmpty()
        && filter.getLabelsCount() == 0;
  }

  /**
   * The unfinished task for whose end this one waits in its ordering key, if there is one. Packed
   * rows need no look: what has a key is packed only when it has ended.
   */
  public Optional<Task> before(Task waiting) {
    return messages.values().stream()
        .filter(task -> task.getOrderingKey().equals(waiting.getOrderingKey()))
        .filter(task -> matches(task) && !TaskPhase.isFinished(task))
        .filter(task -> TaskPhase.isGranted(task) || BY_SUBMISSION.compare(task, waiting) < 0)
        .min(BY_SUBMISSION);
  }

  /** How many match, by the numbers of their states. */
  long[] count() {
    long[] counts = new long[TaskState.values().length];
    for (Task task : messages.values()) {
      if (matches(task)) {
        counts[task.getStateValue()]++;
      }
    }
    packed.forEach(rows -> count(rows, counts, (number, row) -> {}));
    return counts;
  }

  private void count(RowsView rows, long[] counts, RowsView.Visitor lookedAt) {
    rows.forEach(
        group -> mayMatch(group) && !isCounted(rows, group, counts),
        (number, row) -> {
          if (mayMatch(row) && restMatches(row)) {
            counts[glance.stateNumber()]++;
            lookedAt.row(number, row);
          }
        });
  }

  /** A group of one state is counted without a look at its rows, if all of them match. */
  private boolean isCounted(RowsView rows, PackGroup group, long[] counts) {
    if (group.onlyState().isEmpty()
        || !glanceTells()
        || group.submittedWallMillisMax() > submittedWallMillisMax) {
      return false;
    }
    counts[group.onlyState().getAsInt()] += ((DiskSegment.View) rows).live(group);
    return true;
  }

  /** Of those of the filter's queue and states; Long.MAX_VALUE if there is none. */
  long oldestSubmittedWallMillis() {
    long[] oldest = {Long.MAX_VALUE};
    for (Task task : messages.values()) {
      if (matches(task)) {
        oldest[0] = Math.min(oldest[0], task.getSubmittedWallMillis());
      }
    }
    for (RowsView rows : packed) {
      rows.forEach(
          group -> mayMatch(group) && group.submittedWallMillisMin() < oldest[0],
          (number, row) -> {
            if (mayMatch(row)) {
              oldest[0] = Math.min(oldest[0], glance.submittedWallMillis());
            }
          },
          group -> group.submittedWallMillisMin() >= oldest[0]);
    }
    return oldest[0];
  }

  private boolean mayMatch(PackGroup group) {
    return group.submittedWallMillisMin() <= submittedWallMillisMax
        && (filter.getQueue().isEmpty() || filter.getQueue().equals(group.queue()))
        && (filter.getStatesCount() == 0
            || filter.getStatesValueList().stream().anyMatch(group::mayHaveState));
  }

  private boolean mayMatch(RowBytes row) {
    glance.at(row.array(), row.from(), row.length());
    return glance.submittedWallMillis() <= submittedWallMillisMax
        && (filter.getQueue().isEmpty() || filter.getQueue().equals(glance.queue()))
        && (filter.getStatesCount() == 0
            || filter.getStatesValueList().contains(glance.stateNumber()));
  }
}
