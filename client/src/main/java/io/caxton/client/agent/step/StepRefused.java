package io.caxton.client.agent.step;

import io.caxton.client.CaxtonException;
import io.caxton.client.agent.FinalFailure;

/**
 * The cluster refused a step that it would refuse again: too large, or to a closed conversation.
 */
final class StepRefused extends FinalFailure {
  private static final long serialVersionUID = 1;

  private final CaxtonException refusal;

  StepRefused(CaxtonException refusal) {
    super("the cluster rejected the step: " + refusal.getMessage(), refusal);
    this.refusal = refusal;
  }

  /** The name of this class says nothing to people. */
  @Override
  public String toString() {
    return getMessage();
  }

  CaxtonException refusal() {
    return refusal;
  }
}
