package io.caxton.client.batch;

import java.util.function.LongSupplier;

/**
 * How long items wait for others to share a call with. Where items come one after the other, each
 * would cost the cluster a call of its own; so a call leaves with as many as the one before it, or
 * {@link #WAIT_NANOS} after that one left. Who sends one item at a time never waits.
 */
final class Linger {
  /** Longer than a write usually takes, which costs the same whatever the number of its items. */
  static final long WAIT_NANOS = 4_000_000;

  /** Longer than a full call takes on a healthy cluster. */
  private static final long LONG_AGO_NANOS = 50_000_000;

  private record Call(int items, long leftNanos) {}

  private final LongSupplier nanoTime;
  private volatile Call last = new Call(0, 0);

  Linger(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void left(int items) {
    last = new Call(items, nanoTime.getAsLong());
  }

  /** Whether no call has left for long. */
  boolean isLongAgo() {
    return nanoTime.getAsLong() - last.leftNanos >= LONG_AGO_NANOS;
  }

  /**
   * @return nanoseconds after which so many items should leave, whoever came; at most 0: now
   */
  long waitNanos(int items) {
    Call before = last;
    return items >= before.items ? 0 : before.leftNanos + WAIT_NANOS - nanoTime.getAsLong();
  }
}
