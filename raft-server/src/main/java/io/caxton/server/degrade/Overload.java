package io.caxton.server.degrade;

/** Decides from looks at the leader's load when an overload begins and ends. One thread. */
final class Overload {
  /** So much busy time is no burst any more. */
  private static final long PRESSURE_MILLIS = 300;

  /** A flood comes in large calls, with gaps between: calm time undoes only a part of busy time. */
  private static final long RELIEF_DIVISOR = 4;

  private static final long CALM_MILLIS = 3_000;

  /** Work that is slowed down may be little enough for full speed: only a trial tells. */
  private static final long TRIAL_MILLIS = 120_000;

  private long pressureMillis;
  private long calmMillis;
  private long easyMillis;
  private boolean overloaded;

  /**
   * Whether there is one now.
   *
   * @param busy much waits for the log
   * @param crowded work of low criticality comes faster than it is let in
   */
  boolean look(long elapsedMillis, boolean busy, boolean crowded) {
    pressureMillis =
        Math.clamp(
            pressureMillis + (busy ? elapsedMillis : -elapsedMillis / RELIEF_DIVISOR),
            0,
            PRESSURE_MILLIS);
    calmMillis = crowded ? Math.max(0, calmMillis - 2 * elapsedMillis) : calmMillis + elapsedMillis;
    easyMillis += elapsedMillis;
    if (pressureMillis == PRESSURE_MILLIS) {
      overloaded = true;
      calmMillis = 0;
      easyMillis = 0;
    } else if (calmMillis >= CALM_MILLIS || easyMillis >= TRIAL_MILLIS) {
      overloaded = false;
    }
    return overloaded;
  }
}
