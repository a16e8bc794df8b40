package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskDeadline;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.replica.Progress;
import io.caxton.state.table.TableView;
import io.caxton.v1.Queue;
import io.caxton.v1.Task;

/** Builds the queues of a loaded fleet. Of the tasks on disk, it reads only the running ones. */
final class QueueRebuild {
  private QueueRebuild() {}

  static void fleet(QueueStore queues, TaskIndex index, Fleet fleet, Progress progress) {
    FleetQueues ofFleet = FleetQueues.of(fleet);
    TableView<Task> tasks = fleet.tasks().freeze();
    long counted = 0;
    for (Queue row : fleet.queues().rows().values()) {
      QueueState queue = ofFleet.add(row, progress);
      if (row.getRunningTasks() > 0) {
        tasks
            .scan(prefix(TaskKeys.GRANTED, row))
            .forEach(
                task -> {
                  index.putGranted(queue, task);
                  queue.fair.countRunning(task.getFairnessKey(), 1);
                });
      }
      if (row.getPendingTasks() > 0) {
        queue.undoingTasks = tasks.count(prefix(TaskKeys.UNDOING, row));
        queue.ready.rebuild();
        tasks.resident().scan(prefix(TaskKeys.BLOCKED, row)).forEach(queue.lanes::rebuild);
      }
      counted += queue.unfinishedTasks() + queue.endedTasks();
    }
    if (counted != tasks.size()) {
      throw new IllegalStateException(
          "the queues of fleet "
              + fleet.name()
              + " count "
              + counted
              + " tasks, but it has "
              + tasks.size());
    }

    TaskDeadline.ALL.forEach(kind -> index.timers(kind).refresh(fleet));
    for (QueueState built : ofFleet.all()) {
      queues.setRetention(built);
      queues.settleGate(built);
      built.idle = built.isIdle();
      queues.index(built);
    }
    ofFleet.settle();
  }

  private static byte[] prefix(char tag, Queue queue) {
    return TaskKeys.inQueue(tag, queue.getName()).build();
  }
}
