package io.caxton.client.durable;

import io.caxton.client.agent.EffectPolicy;
import java.time.Duration;
import java.util.function.Predicate;

/** How often a step is tried before its failure is recorded. Immutable. */
public final class StepPolicy {
  /** Five tries, with pauses of 0.5, 1, 2 and 4 seconds, and no timeout. */
  public static final StepPolicy DEFAULT = tries(5, Duration.ofMillis(500));

  /** Records the first failure. */
  public static final StepPolicy ONCE = tries(1, Duration.ZERO);

  final EffectPolicy policy;

  private StepPolicy(EffectPolicy policy) {
    this.policy = policy;
  }

  /**
   * The pause doubles up to a minute. A longer Retry-After replaces it. A pause above five seconds
   * suspends the run and preserves the count of tries, which a crash otherwise resets.
   */
  public static StepPolicy tries(int count, Duration firstPause) {
    return new StepPolicy(EffectPolicy.REPEAT.tries(count, firstPause));
  }

  /**
   * Retries only the exceptions that pass this test, such as {@link
   * io.caxton.client.agent.CallFailures#isTransient}.
   */
  public StepPolicy retryIf(Predicate<? super Exception> test) {
    return new StepPolicy(policy.retryIf(test));
  }

  /** Interrupts a try after this time and counts it as failed. */
  public StepPolicy timeout(Duration limit) {
    return new StepPolicy(policy.timeout(limit));
  }
}
