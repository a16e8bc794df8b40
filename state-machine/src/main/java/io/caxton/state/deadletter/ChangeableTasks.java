package io.caxton.state.deadletter;

import com.google.protobuf.ByteString;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.Lineages;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.queue.TaskScan;
import io.caxton.state.run.RepairPreviews;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The tasks that a change by filter is about. */
public final class ChangeableTasks {
  private ChangeableTasks() {}

  /** The filter's states that the change is for. */
  public static List<TaskState> states(ChangeTasksRequest request) {
    List<TaskState> given = request.getFilter().getStatesList();
    return statesOf(request.getChange()).stream()
        .filter(state -> given.isEmpty() || given.contains(state))
        .filter(
            state ->
                request.getFilter().getEndedSinceWallMillis() == 0
                    || TaskPhase.isFinished(Task.newBuilder().setState(state).build()))
        .toList();
  }

  private static List<TaskState> statesOf(TaskChange change) {
    return switch (change) {
      case TASK_CHANGE_RESUME, TASK_CHANGE_MOVE ->
          List.of(
              TaskState.TASK_STATE_PENDING,
              TaskState.TASK_STATE_RUNNING,
              TaskState.TASK_STATE_DEAD);
      case TASK_CHANGE_CANCEL, TASK_CHANGE_PRIORITY, TASK_CHANGE_PAUSE ->
          List.of(TaskState.TASK_STATE_PENDING, TaskState.TASK_STATE_RUNNING);
      case TASK_CHANGE_PURGE ->
          List.of(
              TaskState.TASK_STATE_PENDING,
              TaskState.TASK_STATE_COMPLETED,
              TaskState.TASK_STATE_CANCELLED,
              TaskState.TASK_STATE_DEAD);
      case TASK_CHANGE_REDRIVE -> List.of(TaskState.TASK_STATE_DEAD);
      case TASK_CHANGE_ERASE ->
          List.copyOf(EnumSet.range(TaskState.TASK_STATE_PENDING, TaskState.TASK_STATE_DEAD));
      case TASK_CHANGE_UNSPECIFIED, UNRECOGNIZED -> List.of();
    };
  }

  /** In the order of submission. */
  public static Stream<Keyed<Task>> list(
      State state, ChangeTasksRequest request, ByteString after) {
    return scan(state, request).map(tasks -> tasks.list(after)).orElseGet(Stream::empty);
  }

  public static long count(State state, ChangeTasksRequest request) {
    return scan(state, request).map(TaskScan::total).orElse(0L);
  }

  private static Optional<TaskScan> scan(State state, ChangeTasksRequest request) {
    List<TaskState> states = states(request);
    if (states.isEmpty()) {
      return Optional.empty();
    }
    TaskFilter.Builder filter = request.getFilter().toBuilder().clearStates().addAllStates(states);

    if (request.getChange() == TaskChange.TASK_CHANGE_REDRIVE) {
      filter.setDeadLettersOnly(true);
    }
    TaskScan scan = TaskReads.scan(state, request.getFleet(), filter.build());
    return Optional.of(
        switch (request.getChange()) {
          case TASK_CHANGE_PAUSE -> scan.where(task -> !task.hasPause());
          case TASK_CHANGE_MOVE -> scan.where(task -> canMove(task, request.getVersion()));
          case TASK_CHANGE_RESUME ->
              scan.where(new RepairPreviews(state.fleet(request.getFleet()), List.of())::canResume);
          case TASK_CHANGE_ERASE -> {
            Lineages lineages = Lineages.in(state.fleet(request.getFleet()));
            // An id means the task that has it now, not an expired one whose descendants remain.
            List<Long> named =
                Stream.of(filter.getRootTaskId(), filter.getParentTaskId())
                    .flatMap(id -> state.taskRow(request.getFleet(), id).stream())
                    .map(Lineages::identity)
                    .toList();
            yield named.isEmpty()
                ? scan
                : scan.where(
                    task -> lineages.of(task).orElseThrow().getAncestorsList().containsAll(named));
          }
          default -> scan;
        });
  }

  static boolean canMove(Task task, String version) {
    return !task.getVersion().equals(version)
        && (!TaskPhase.isFinished(task) || TaskPhase.isDeadLetter(task));
  }
}
