package io.caxton.state.result;

import io.caxton.v1.Charge;
import java.util.List;

/** What happened in a run. These are raw facts, so that they are evaluated off the apply thread. */
public sealed interface RunMeasure {
  record Ended(long durationMillis) implements RunMeasure {}

  /** A step that needed several tries or has no result. The failure is that of its last try. */
  record StepTried(int tries, String failure) implements RunMeasure {}

  record EffectFailed() implements RunMeasure {}

  record OutcomeUnknown() implements RunMeasure {}

  /**
   * Reservations were settled.
   *
   * @param whole whether one without a reported amount counts as spent
   */
  record Spent(List<Charge> reserved, List<Charge> reported, boolean whole) implements RunMeasure {}
}
