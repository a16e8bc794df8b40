package io.caxton.server.engine;

/** Tells when a long log has stopped growing: a snapshot then spares the next start its replay. */
final class QuietLog {
  private static final long LONG_BYTES = 16 << 20;

  /** From one look to the next; renewals and ticks stay below. */
  private static final long GROWTH_BYTES_MAX = 16 << 10;

  private long lookedBytes;

  /** One look, every second or so, at the bytes of log that no snapshot has. */
  boolean wantsSnapshot(long logBytes) {
    boolean quiet = Math.abs(logBytes - lookedBytes) <= GROWTH_BYTES_MAX;
    lookedBytes = logBytes;
    return quiet && logBytes >= LONG_BYTES;
  }
}
