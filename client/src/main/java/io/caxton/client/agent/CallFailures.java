package io.caxton.client.agent;

import io.caxton.client.agent.failure.Classifier;

/** Predicates for {@link EffectPolicy#retryIf} and {@code StepPolicy.retryIf}. */
public final class CallFailures {
  private CallFailures() {}

  /** Whether the same call may succeed later, as after a timeout, a 429 or a 503. */
  public static boolean isTransient(Throwable error) {
    return Classifier.isTransient(error);
  }
}
