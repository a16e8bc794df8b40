package io.caxton.state.task;

import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;

/**
 * How a compensation goes on when it did not complete: it is tried again, or held; nothing else
 * ends it.
 */
public final class Compensations {
  /** Attempts until it is held, unless it says otherwise itself. */
  private static final int ATTEMPTS_MAX = 20;

  private final Replica replica;
  private final TaskStore tasks;

  public Compensations(Replica replica, TaskStore tasks) {
    this.replica = replica;
    this.tasks = tasks;
  }

  /** Failed attempts until it is held, whatever the queue's policy. */
  public static int attemptsMax(Task task) {
    int own = task.getRetry().getAttemptsMax();
    return own == 0 ? ATTEMPTS_MAX : own;
  }

  /**
   * An attempt failed; {@code failed} is the task with that failure. An agent that says it never
   * will succeed holds it at once.
   */
  TaskState charge(QueueState queue, Task task, Task failed, boolean isFinal, long notBeforeTick) {
    int charged = task.getAttemptsCharged() + 1;
    Task.Builder after = failed.toBuilder().setAttemptsCharged(charged);
    if (isFinal || charged >= attemptsMax(task) || isOverdue(task)) {
      hold(queue, task, after);
    } else {
      put(queue, task, after.setNotBeforeTick(notBeforeTick));
    }
    return TaskState.TASK_STATE_COMPENSATING;
  }

  /** The attempt did not end by a fault. */
  TaskState release(QueueState queue, Task task, long notBeforeTick) {
    put(queue, task, task.toBuilder().setNotBeforeTick(notBeforeTick));
    return TaskState.TASK_STATE_COMPENSATING;
  }

  /** It waited too long for an agent. */
  void holdOverdue(QueueState queue, Task task) {
    hold(queue, task, task.toBuilder());
  }

  /** A held one is tried again as if it were new. */
  public void retry(QueueState queue, Task held) {
    Task after =
        put(
            queue,
            held,
            held.toBuilder()
                .setHeldTick(0)
                .setAttemptsCharged(0)
                .setNotBeforeTick(0)
                .setHoldAtTick(replica.progress().tick() + held.getHoldAfterMillis()));
    tasks.holdChanged(queue.fleet(), after);
  }

  /** A held one was done by somebody else. */
  public void finish(QueueState queue, Task held) {
    put(
        queue,
        held,
        held.toBuilder()
            .setState(TaskState.TASK_STATE_COMPLETED)
            .clearPayload()
            .setHeldTick(0)
            .setFinishedTick(replica.progress().tick())
            .setFinishedWallMillis(replica.progress().finishedWallMillis()));
  }

  private boolean isOverdue(Task task) {
    return task.getHoldAtTick() <= replica.progress().tick();
  }

  private void hold(QueueState queue, Task task, Task.Builder after) {
    Task held = put(queue, task, after.setNotBeforeTick(0).setHeldTick(replica.progress().tick()));
    if (!TaskPhase.isHeld(held)) {
      throw new IllegalStateException("not held at tick 0: " + held.getId());
    }
    tasks.holdChanged(queue.fleet(), held);
  }

  private Task put(QueueState queue, Task before, Task.Builder builder) {
    Task after =
        builder
            .setLeaseUntilTick(0)
            .setOrder(replica.progress().nextOrder())
            .setRevision(replica.progress().position())
            .build();
    tasks.replace(queue, before, after);
    return after;
  }
}
