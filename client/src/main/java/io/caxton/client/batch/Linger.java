package io.caxton.client.batch;

import java.util.OptionalLong;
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

  /** One response wakes many callers, whose next items arrive over about this time. */
  static final long BURST_NANOS_MAX = 1_500_000;

  private static final long BURST_NANOS_PER_ITEM = 60_000;
  private static final int BURST_ITEMS_MIN = 8;
  static final int SLOW_FACTOR = 4;

  /** A burst is no longer expected after this pause. */
  static final long IDLE_NANOS = 500_000_000;

  /**
   * @param burstItems the size of the largest recent call, which decays with each smaller one
   */
  private record Call(int items, int burstItems, long leftNanos) {}

  private final LongSupplier nanoTime;
  private volatile Call last = new Call(0, 0, 0);
  private volatile OptionalLong burstStartNanos = OptionalLong.empty();

  Linger(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void left(int items) {
    Call before = last;
    boolean alone = items == 1 && before.items == 1;
    last =
        new Call(
            items, alone ? 0 : Math.max(items, before.burstItems * 9 / 10), nanoTime.getAsLong());
    burstStartNanos = OptionalLong.empty();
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
    long now = nanoTime.getAsLong();
    long nanos = items >= before.items ? 0 : before.leftNanos + WAIT_NANOS - now;
    if (items >= before.burstItems
        || before.burstItems < BURST_ITEMS_MIN
        || now - before.leftNanos > IDLE_NANOS) {
      return nanos;
    }
    long start = burstStartNanos.orElse(now);
    burstStartNanos = OptionalLong.of(start);
    long usual = Math.min(BURST_NANOS_MAX, before.burstItems * BURST_NANOS_PER_ITEM);
    // Where calls are slow, as in a cold JVM, the callers also take longer to come back.
    long burstNanos =
        Math.clamp((start - before.leftNanos) / SLOW_FACTOR, usual, usual * SLOW_FACTOR);
    return Math.max(nanos, start + burstNanos - now);
  }
}
