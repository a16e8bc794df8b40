package io.caxton.client.durable;

import io.caxton.client.agent.OperationFailed;

/**
 * A step has used up its tries. Every replay throws this again. Unless it is caught the run fails;
 * a redrive gives the step new tries.
 */
public final class StepFailed extends OperationFailed {
  private static final long serialVersionUID = 1;

  private final String failure;

  StepFailed(String key, String failure, Details details) {
    super("step '" + key + "' failed: " + failure, details);
    this.failure = failure;
  }

  public String failure() {
    return failure;
  }
}
