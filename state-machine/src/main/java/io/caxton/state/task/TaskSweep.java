package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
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
import io.caxton.v1.TaskState;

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
    return sweepGrant()
        || sweepWallDeadline()
        || sweepExpiry()
        || sweepHold()
        || sweepDelay(tasks.index().delays, replica.progress().tick())
        || sweepDelay(tasks.index().dueTimes, replica.progress().wallMillis())
        || sweepGate()
        || sweepRetention();
  }

  /** The grant whose lease or attempt time ended first; the attempt is charged. */
  private boolean sweepGrant() {
    TimerHeap<TaskTimer> grants = tasks.index().grants;
    if (!grants.isDue(replica.progress().tick())) {
      return false;
    }
    Task task = task(grants.first());
    returns.charge(queue(grants.first().fleet(), task), task, Leases.cause(task), "", false);
    return true;
  }

  /** The delayed task that is due first becomes ready. */
  private boolean sweepDelay(TimerHeap<TaskTimer> delays, long time) {
    Progress now = replica.progress();
    if (!delays.isDue(time)) {
      return false;
    }
    Task task = task(delays.first());
    Task.Builder ready =
        task.toBuilder().setNotBeforeTick(0).setOrder(now.nextOrder()).setRevision(now.position());
    if (TaskPhase.awaitsDueTime(task) && task.getStartTimeoutMillis() != 0) {
      ready.setStartByTick(now.tick() + task.getStartTimeoutMillis());
    }
    tasks.replace(queue(delays.first().fleet(), task), task, ready.build());
    return true;
  }

  /** The pending task whose wall deadline passed first is dead. */
  private boolean sweepWallDeadline() {
    TimerHeap<TaskTimer> deadlines = tasks.index().wallDeadlines;
    if (!deadlines.isDue(replica.progress().wallMillis())) {
      return false;
    }
    Task task = task(deadlines.first());
    if (task.getState() != TaskState.TASK_STATE_PENDING) {
      throw new IllegalStateException("only pending tasks wait for it: " + task.getId());
    }
    returns.endLate(queue(deadlines.first().fleet(), task), task, FailureCause.DEADLINE);
    return true;
  }

  /** The waiting compensation that has taken too long is held. */
  private boolean sweepHold() {
    TimerHeap<TaskTimer> holds = tasks.index().holds;
    if (!holds.isDue(replica.progress().tick())) {
      return false;
    }
    Task task = task(holds.first());
    compensations.holdOverdue(queue(holds.first().fleet(), task), task);
    return true;
  }

  /** The pending task that should have started or ended first is dead. */
  private boolean sweepExpiry() {
    TimerHeap<TaskTimer> expiries = tasks.index().expiries;
    if (!expiries.isDue(replica.progress().tick())) {
      return false;
    }
    Task task = task(expiries.first());
    returns.endLate(queue(expiries.first().fleet(), task), task, returns.late(task).orElseThrow());
    return true;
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
    tasks.forgetOldest(retentions.first());
    return true;
  }

  private static Task task(TaskTimer timer) {
    return timer.fleet().tasks().get(timer.taskId());
  }

  private static QueueState queue(Fleet fleet, Task task) {
    return FleetQueues.of(fleet).get(task.getQueue());
  }
}
