package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskDeadline;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueGate;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.queue.TaskTimer;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Task;

/** Ends what is due of tasks, one a call; each says whether there was one. */
final class TaskSweep {
  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;
  private final TaskReturns returns;
  private final Compensations compensations;

  TaskSweep(
      Replica replica,
      QueueStore queues,
      TaskStore tasks,
      TaskReturns returns,
      Compensations compensations) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
    this.returns = returns;
    this.compensations = compensations;
  }

  /** Ends one thing that is due; the order is part of the replicated state. */
  boolean sweepFirst() {
    return sweepGrant() || sweepDeadline() || sweepGate() || sweepRetention();
  }

  /** The grant whose lease or attempt time ended first; the attempt is charged. */
  private boolean sweepGrant() {
    TimerHeap<TaskTimer> grants = tasks.index().grants;
    if (!grants.isDue(replica.progress().tick())) {
      return false;
    }
    Task task = task(grants.first());
    returns.grantExpired(queue(grants.first().fleet(), task), task);
    return true;
  }

  private boolean sweepDeadline() {
    Progress now = replica.progress();
    for (TaskDeadline kind : TaskDeadline.ALL) {
      long time = kind.isWallClock() ? now.wallMillis() : now.tick();
      if (tasks
          .index()
          .timers(kind)
          .sweepFirst(time, (fleet, task) -> due(kind, queue(fleet, task), task))) {
        return true;
      }
    }
    return false;
  }

  private void due(TaskDeadline kind, QueueState queue, Task task) {
    switch (kind) {
      case WALL_DEADLINE -> returns.endLate(queue, task, FailureCause.DEADLINE);
      case EXPIRY -> returns.endLate(queue, task, returns.late(task).orElseThrow());
      case HOLD -> compensations.holdOverdue(queue, task);
      case DELAY, DUE_TIME -> endDelay(queue, task);
    }
  }

  private void endDelay(QueueState queue, Task task) {
    Progress now = replica.progress();
    Task.Builder ready =
        task.toBuilder().setNotBeforeTick(0).setOrder(now.nextOrder()).setRevision(now.position());
    if (TaskPhase.awaitsDueTime(task) && task.getStartTimeoutMillis() != 0) {
      ready.setStartByTick(now.tick() + task.getStartTimeoutMillis());
    }
    tasks.replace(queue, task, ready.build());
  }

  /** The queue whose rate allows a grant first grants again. */
  private boolean sweepGate() {
    TimerHeap<QueueGate> gates = queues.gates();
    if (!gates.isDue(replica.progress().tick())) {
      return false;
    }
    queues.openGate(gates.first().queue());
    return true;
  }

  /** The ended task whose retention ended first is forgotten. */
  private boolean sweepRetention() {
    TimerHeap<QueueState> retentions = queues.retentions();
    if (!retentions.isDue(replica.progress().tick())) {
      return false;
    }
    tasks.expireOldest(retentions.first());
    return true;
  }

  private static Task task(TaskTimer timer) {
    return timer.fleet().tasks().get(timer.taskId());
  }

  private static QueueState queue(Fleet fleet, Task task) {
    return FleetQueues.of(fleet).get(task.getQueue());
  }
}
