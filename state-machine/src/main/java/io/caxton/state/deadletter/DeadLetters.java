package io.caxton.state.deadletter;

import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.label.Labels;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.DeadFilter;
import io.caxton.v1.DeadResult;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Finds the dead letters that a command is about, and does one thing to each. */
final class DeadLetters {
  private static final int TASKS_MAX = 1_000;

  /** So many are looked at by one command, whether they meet the filter or not. */
  private static final int LOOKED_AT_MAX = 10_000;

  /** {@code nextOrder} is 0 if all were looked at. */
  record Done(List<DeadResult> results, long nextOrder) {}

  private final Replica replica;
  private final QueueStore queues;

  DeadLetters(Replica replica, QueueStore queues) {
    this.replica = replica;
    this.queues = queues;
  }

  Done forEach(
      String fleetGiven, DeadSelection selection, BiFunction<QueueState, Task, DeadResult> one) {
    Fleet fleet = replica.fleets().get(fleetGiven);
    return selection.hasFilter()
        ? byFilter(fleetGiven, selection.getFilter(), one)
        : byIds(fleet, fleetGiven, selection, one);
  }

  private Done byIds(
      Fleet fleet,
      String fleetGiven,
      DeadSelection selection,
      BiFunction<QueueState, Task, DeadResult> one) {
    List<DeadResult> results = new ArrayList<>();
    for (int i = 0; i < selection.getTaskIdsCount() && replica.work().admits(i); i++) {
      String id = selection.getTaskIds(i);
      Task task = fleet == null ? null : replica.work().read(fleet.tasks().get(id));
      if (task == null) {
        results.add(refused(id, Refusals.notFound("task", Fleets.nameOf(fleetGiven), id)));
      } else if (TaskPhase.isDeadLetter(task)) {
        results.add(one.apply(FleetQueues.of(fleet).get(task.getQueue()), task));
      } else {
        results.add(refused(id, notDead(task)));
      }
    }
    return new Done(results, 0);
  }

  private Done byFilter(
      String fleetGiven, DeadFilter filter, BiFunction<QueueState, Task, DeadResult> one) {
    QueueState queue = queues.find(fleetGiven, filter.getQueue());
    if (queue == null) {
      return new Done(List.of(), 0);
    }
    int max = filter.getTasksMax() == 0 ? TASKS_MAX : filter.getTasksMax();
    List<DeadResult> results = new ArrayList<>();
    Consumer<Task> change =
        task -> {
          // What ends may push out the oldest of those that are kept, and so one that was chosen.
          if (queue.hasDeadLetter(task)) {
            results.add(one.apply(queue, queue.fleet().tasks().get(task.getId())));
          }
        };
    // Earlier feature levels change the tasks after the loop, outside its work limit.
    List<Task> chosen = new ArrayList<>();
    int matched = 0;
    int lookedAt = 0;
    long last = 0;
    long next = 0;
    for (Task task : queue.deadAfter(filter.getAfterOrder())) {
      if (matched == max || lookedAt == LOOKED_AT_MAX || replica.work().isReached()) {
        next = last;
        break;
      }
      lookedAt++;
      replica.work().count(task.getSerializedSize());
      last = task.getOrder();
      if (!meets(task, filter)) {
        continue;
      }
      matched++;
      if (replica.progress().hasSafeguards()) {
        change.accept(task);
      } else {
        chosen.add(Feed.strip(task));
      }
    }
    chosen.forEach(change);
    return new Done(results, next);
  }

  private static boolean meets(Task task, DeadFilter filter) {
    int failures = task.getFailuresCount();
    return task.getId().startsWith(filter.getIdPrefix())
        && Labels.match(task.getLabelsList(), filter.getLabelsList())
        && (filter.getCause().isEmpty()
            || (failures > 0
                && task.getFailures(failures - 1).getCause().equals(filter.getCause())));
  }

  static DeadResult refused(String taskId, Refusal refusal) {
    return DeadResult.newBuilder().setTaskId(taskId).setRefusal(refusal).build();
  }

  private static Refusal notDead(Task task) {
    return Refusals.of(
        ErrorReason.TASK_NOT_DEAD,
        "task \"" + task.getId() + "\" is no dead letter: " + task.getState(),
        "redriven_to",
        task.getRedrivenTo(),
        "state",
        task.getState().name());
  }
}
