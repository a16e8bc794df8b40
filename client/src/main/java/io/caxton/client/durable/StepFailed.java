package io.caxton.client.durable;

import io.caxton.client.agent.FinalFailure;

/**
 * A step has used up its tries. Every replay throws this again, so it carries only the text of the
 * original exception. Unless it is caught the run fails; a redrive gives the step new tries.
 */
public final class StepFailed extends FinalFailure {
  private static final long serialVersionUID = 1;

  private final String failure;

  StepFailed(String key, String failure) {
    super("step '" + key + "' failed: " + failure);
    this.failure = failure;
  }

  public String failure() {
    return failure;
  }
}
