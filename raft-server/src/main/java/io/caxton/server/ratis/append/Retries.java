package io.caxton.server.ratis.append;

/** The pauses between tries that fail. For one thread. */
final class Retries {
  /** Short enough that a follower that comes back hears its leader before it stands. */
  private static final long PAUSE_MILLIS_MAX = 100;

  private static final int FAILURES_PER_DOUBLING = 3;

  private int failures;

  void succeeded() {
    failures = 0;
  }

  /** Returns how long to wait. */
  long failed() {
    long millis = Math.min(PAUSE_MILLIS_MAX, 1L << (failures / FAILURES_PER_DOUBLING));
    if (millis < PAUSE_MILLIS_MAX) {
      failures++;
    }
    return millis;
  }
}
