package io.caxton.state.queue;

import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.DeleteQueueRequest;
import io.caxton.v1.DeleteQueueResponse;
import io.caxton.v1.Reply;

/**
 * Removes a queue in which nothing waits or runs; what has ended in it first, so many a command.
 */
final class DeleteQueue {
  private static final int TASKS_MAX = 1_000;

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;

  DeleteQueue(Replica replica, QueueStore queues, TaskStore tasks) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
  }

  Reply apply(DeleteQueueRequest request) {
    QueueState queue = queues.find(request.getFleet(), request.getQueue());
    if (queue == null) {
      return Refusals.reply(QueueStore.notFound(request.getFleet(), request.getQueue()));
    }
    if (queue.unfinishedTasks() > 0) {
      return Refusals.reply(
          Refusals.inUse(
              "queue", queue.name(), "has " + queue.unfinishedTasks() + " unfinished tasks"));
    }
    for (int i = 0; i < TASKS_MAX && !replica.work().isReached() && queue.endedTasks() > 0; i++) {
      tasks.forgetOldest(queue);
    }
    if (queue.endedTasks() == 0) {
      queues.forget(queue);
    }
    return Reply.newBuilder()
        .setDeleteQueue(
            DeleteQueueResponse.newBuilder()
                .setApplied(replica.applied())
                .setLeft(queue.endedTasks()))
        .build();
  }
}
