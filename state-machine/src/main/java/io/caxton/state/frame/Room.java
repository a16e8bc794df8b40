package io.caxton.state.frame;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Sweep;

/**
 * A noun's room in one replica: what a noun does beside its commands. A replica goes through its
 * rooms always in the same order, which is part of the replicated state.
 */
public interface Room {
  /** Builds what is derived from the loaded rows of the fleet. */
  default void rebuild(Fleet fleet) {}

  /** The state was restored from a backup: ends what programs of before may still hold. */
  default void restored() {}

  /** The cluster has just reached {@code FeatureLevel.SAFEGUARDS}. */
  default void safeguardsBegan(Fleet fleet) {}

  /** Ends what was due first; false if nothing is. */
  default boolean sweepFirst() {
    return false;
  }

  /** Forgets what nothing has needed for longest, if that is as long as the sweep says. */
  default boolean forgetFirst(Fleet fleet, Sweep sweep) {
    return false;
  }

  /** The tick at which {@link #forgetFirst} has something to do, or {@link TimerHeap#NEVER}. */
  default long nextForgetTick(Fleet fleet, Sweep sweep) {
    return TimerHeap.NEVER;
  }
}
