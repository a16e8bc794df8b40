package io.caxton.state.queue;

import io.caxton.state.order.TaskGlance;
import io.caxton.state.pack.PackGroup;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.SegmentView;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Goes through the tasks of a fleet that match a filter. Of those that are packed it makes messages
 * only where the filter asks for more than queue and state.
 */
public final class TaskScan {
  private final TableView<Task> tasks;
  private final TaskFilter filter;
  // None that was submitted later matches.
  private final long submittedWallMillisMax;
  private final TaskGlance glance = new TaskGlance();

  private TaskScan(TableView<Task> tasks, TaskFilter filter, long submittedWallMillisMax) {
    this.tasks = tasks;
    this.filter = filter;
    this.submittedWallMillisMax = submittedWallMillisMax;
  }

  /** Those of the fleet; their age counts up to the state's wall time. */
  static TaskScan of(State state, String fleet, TaskFilter filter) {
    long age = filter.getAgeMinMillis();
    return new TaskScan(
        state.tasks(fleet), filter, age == 0 ? Long.MAX_VALUE : state.wallMillis() - age);
  }

  /** Of any age. */
  static TaskScan of(TableView<Task> tasks, TaskFilter filter) {
    return new TaskScan(tasks, filter, Long.MAX_VALUE);
  }

  /**
   * Visits the matching tasks on the heap. {@link #glance} is at an encoded one during its visit.
   */
  private void inMemory(Consumer<Task> parsed, Consumer<RowBytes> encoded) {
    tasks.forEachInMemory(
        task -> {
          if (matches(task)) {
            parsed.accept(task);
          }
        },
        row -> {
          if (mayMatch(row) && restMatches(row)) {
            encoded.accept(row);
          }
        });
  }

  private boolean matches(Task task) {
    return task.getSubmittedWallMillis() <= submittedWallMillisMax
        && TaskReads.matches(task, filter);
  }

  /** Gives all that match, in no order, but for those that cannot be among the first. */
  void into(FirstTasks first) {
    inMemory(task -> first.add(ListedTask.of(task)), row -> first.add(listed(() -> row)));
    tasks.segments().forEach(rows -> into(first, rows));
  }

  private void into(FirstTasks first, SegmentView rows) {
    rows.forEach(
        group -> mayMatch(group) && first.mayTake(group),
        (number, row) -> {
          if (mayMatch(row) && first.mayTake(glance.submittedPosition()) && restMatches(row)) {
            first.add(listed(() -> rows.section().at(number)));
          }
        },
        group -> group.isBySubmission() && !first.mayTake(glance.submittedPosition()));
  }

  /** As {@link #into}, and gives how many match. */
  long countInto(FirstTasks first) {
    into(first);
    return Arrays.stream(count()).sum();
  }

  private ListedTask listed(Supplier<RowBytes> row) {
    return new ListedTask(glance.submittedPosition(), glance.submittedIndex(), null, row);
  }

  private boolean restMatches(RowBytes row) {
    return glanceTells() || TaskReads.matches(row.parse(Task.parser()), filter);
  }

  private boolean glanceTells() {
    return filter.getAgentId().isEmpty()
        && filter.getIdPrefix().isEmpty()
        && filter.getLabelsCount() == 0;
  }

  /** How many match, by the numbers of their states. */
  long[] count() {
    long[] counts = new long[TaskState.values().length];
    inMemory(task -> counts[task.getStateValue()]++, row -> counts[glance.stateNumber()]++);
    tasks.segments().forEach(rows -> count(rows, counts));
    return counts;
  }

  private void count(SegmentView rows, long[] counts) {
    rows.forEach(
        group -> mayMatch(group) && !isCounted(rows, group, counts),
        (number, row) -> {
          if (mayMatch(row) && restMatches(row)) {
            counts[glance.stateNumber()]++;
          }
        });
  }

  /** A group of one state is counted without a look at its rows, if all of them match. */
  private boolean isCounted(SegmentView rows, PackGroup group, long[] counts) {
    if (group.onlyState().isEmpty()
        || !glanceTells()
        || group.submittedWallMillisMax() > submittedWallMillisMax) {
      return false;
    }
    counts[group.onlyState().getAsInt()] += rows.live(group);
    return true;
  }

  /** Of those of the filter's queue and states; Long.MAX_VALUE if there is none. */
  long oldestSubmittedWallMillis() {
    long[] oldest = {Long.MAX_VALUE};
    inMemory(
        task -> oldest[0] = Math.min(oldest[0], task.getSubmittedWallMillis()),
        row -> oldest[0] = Math.min(oldest[0], glance.submittedWallMillis()));
    for (SegmentView rows : tasks.segments()) {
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
