package io.caxton.state.queue;

import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.PurgeQueueResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.Locale;

/** Removes pending tasks of a queue for good, so many a command. */
public final class PurgeQueue {
  private static final int TASKS_MAX = 1_000;

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;

  public PurgeQueue(Replica replica, QueueStore queues, TaskStore tasks) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
  }

  Reply apply(PurgeQueueRequest request) {
    QueueState queue = queues.find(request.getFleet(), request.getQueue());
    if (queue == null) {
      return Refusals.reply(QueueStore.notFound(request.getFleet(), request.getQueue()));
    }
    if (queue.undoingTasks() > 0) {
      return Refusals.reply(mustComplete(queue));
    }
    int max = request.getTasksMax() == 0 ? TASKS_MAX : request.getTasksMax();
    int purged = 0;
    // What may have to be undone is cancelled, which may put a compensation into this very queue.
    while (purged < max
        && !replica.work().isReached()
        && queue.pendingTasks() > 0
        && queue.undoingTasks() == 0) {
      purge(queue, queue.firstPending());
      purged++;
    }
    return Reply.newBuilder()
        .setPurgeQueue(
            PurgeQueueResponse.newBuilder()
                .setApplied(replica.applied())
                .setPurged(purged)
                .setLeft(queue.pendingTasks()))
        .build();
  }

  /** A pending one that is no compensation; what may have to be undone is cancelled. */
  public void purge(QueueState queue, Task task) {
    boolean begun = task.hasCompensation() && task.getAttempt() > 0;
    if (begun || !task.getSagaId().isEmpty()) {
      tasks.cancel(queue, task);
    } else {
      tasks.purge(queue, task);
    }
  }

  private static Refusal mustComplete(QueueState queue) {
    return Refusals.of(
        ErrorReason.COMPENSATION_REQUIRED,
        String.format(
            Locale.ROOT,
            "queue \"%s\" has %d compensations, which must complete",
            queue.name(),
            queue.undoingTasks()),
        "compensations",
        Long.toString(queue.undoingTasks()));
  }
}
