package io.caxton.client.agent;

import com.google.protobuf.ByteString;

/** Does the work of one task; called on a virtual thread of its own. */
@FunctionalInterface
public interface TaskHandler {
  /**
   * Works on the task and gives its result, at most 1 MiB. An exception fails the attempt, a {@link
   * FinalFailure} the task, and a {@link RetryAfter} names the delay before the next attempt. An
   * interrupt means a timeout, a cancellation, a lost lease or a shutdown: the handler must end
   * soon, because somebody else may be given the task. A result that it gives all the same is sent:
   * whether it still counts is the task's late-results policy.
   */
  ByteString handle(TaskContext task) throws Exception;
}
