package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.v1.Agent;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.Task;
import java.util.Optional;

/** Somebody who goes on when a task ends: what it does is part of the same command. */
public interface TaskFollower {
  /** The task has ended, or was purged; perhaps it is forgotten already. */
  default void taskEnded(Fleet fleet, Task task) {}

  /** A finished task or dead letter was deleted. Tasks without a run may go unreported. */
  default void taskDeleted(Fleet fleet, Task task) {}

  /** A compensation is held, or is not any more. */
  default void holdChanged(Fleet fleet, Task compensation) {}

  /** A task with charges is about to be granted. False if it may not be: then it waits now. */
  default boolean reserve(Fleet fleet, Task task) {
    return true;
  }

  /** Whether the task must fail instead of being granted, because of its own charges. */
  default boolean exceedsCap(Fleet fleet, Task task) {
    return false;
  }

  /** A task with spending caps is about to be stored. Returns it with the keys of its new caps. */
  default Task joinCaps(Fleet fleet, Task task) {
    return task;
  }

  /** The row of a task with spending caps was removed. */
  default void leaveCaps(Fleet fleet, Task task) {}

  /** The grant of a task with charges or a run is over; it is given as it ran. */
  default void grantEnded(Fleet fleet, Task task) {}

  /** A failed task has new attempts. */
  default void resumed(Fleet fleet, Task task) {}

  /** This task was submitted in place of a dead letter. */
  default void redriven(Fleet fleet, Task task) {}

  /**
   * Whether the task must pause instead of dying of this failure, because this follower then
   * resumes it.
   */
  default boolean resumesAfter(Fleet fleet, Task task, FailedAttempt failure) {
    return false;
  }

  /** Whether a parent would learn of this task's failure. */
  default boolean reportsToParent(Fleet fleet, Task task) {
    return false;
  }

  /** The task starts again with a new input, and {@code next} needs a new run. */
  default void continued(Fleet fleet, Task task, Task.Builder next, int seen) {}

  /** This epoch of the agent is over. */
  default void agentEnded(Fleet fleet, Agent agent) {}

  /**
   * A task with a run is about to be granted. Returns the only agent that may have it, if there is
   * one.
   */
  default Optional<Agent> notifyOwner(Fleet fleet, Task task) {
    return Optional.empty();
  }

  /** Whether the task was granted unasked, and its agent may have ended before that. */
  default boolean mayBeUnseen(Fleet fleet, Task granted, Agent agent) {
    return false;
  }
}
