package io.caxton.state.order;

import io.caxton.v1.Task;
import io.caxton.v1.TaskState;

/** What an unfinished task waits for; a compensation is in one state whatever it is. */
public final class TaskPhase {
  private TaskPhase() {}

  /** Whether an agent has it. */
  public static boolean isGranted(Task task) {
    return task.getState() == TaskState.TASK_STATE_RUNNING
        || (isCompensating(task) && task.getLeaseUntilTick() != 0);
  }

  /** Whether it is a compensation that must still complete. */
  public static boolean isCompensating(Task task) {
    return task.getState() == TaskState.TASK_STATE_COMPENSATING;
  }

  /** Whether it is granted to nobody until somebody resolves it. */
  public static boolean isHeld(Task task) {
    return isCompensating(task) && task.getHeldTick() != 0;
  }

  /** Whether it is unfinished and waits for nothing but a claim or its ordering key. */
  public static boolean isReady(Task task) {
    return !isFinished(task) && !isGranted(task) && !isHeld(task) && !isDelayed(task);
  }

  public static boolean isFinished(Task task) {
    return switch (task.getState()) {
      case TASK_STATE_COMPLETED, TASK_STATE_FAILED, TASK_STATE_CANCELLED, TASK_STATE_DEAD -> true;
      default -> false;
    };
  }

  /** Dead, and nothing was submitted in its place: no other task, no step of a saga to undo it. */
  public static boolean isDeadLetter(Task task) {
    return task.getState() == TaskState.TASK_STATE_DEAD
        && task.getRedrivenTo().isEmpty()
        && task.getSagaId().isEmpty()
        && task.getCompensationTaskId().isEmpty();
  }

  /** Whether the wall clock, rather than the tick, ends this task's delay. */
  public static boolean awaitsDueTime(Task task) {
    return task.getDueWallMillis() != 0
        && task.getNotBeforeTick() != 0
        && task.getAttempt() == 0
        && task.getWaitsFor().isEmpty();
  }

  /** Whether a task that no agent has waits for a time, an outcome or an operator. */
  public static boolean isDelayed(Task task) {
    return task.getNotBeforeTick() != 0 || task.hasPause();
  }

  /** Whether it is a dead letter, or has paused instead of becoming one. */
  public static boolean hasFailed(Task task) {
    return isDeadLetter(task) || task.getPause().getAfterFailure();
  }
}
