package io.caxton.server.node.background;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Starts a sweep when a timer is due, instead of at the next periodic check. Thread-safe. */
final class SweepAlarm {
  /** A periodic check sets the alarm for later timers. */
  private static final long HORIZON_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Keeps a steady stream of timers from taking a log record each. */
  private static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final ScheduledExecutorService timer;
  private final Runnable sweep;
  private long rungNanos = System.nanoTime() - SPACING_NANOS;
  private long dueNanos;
  private boolean set;

  SweepAlarm(ScheduledExecutorService timer, Runnable sweep) {
    this.timer = timer;
    this.sweep = sweep;
  }

  synchronized void setIn(long nanos) {
    long now = System.nanoTime();
    long delay = Math.max(nanos, rungNanos + SPACING_NANOS - now);
    if (delay > HORIZON_NANOS
        || (set && dueNanos - now - delay < TimeUnit.MICROSECONDS.toNanos(500))) {
      return;
    }
    dueNanos = now + delay;
    try {
      var unused = timer.schedule(this::ring, delay, TimeUnit.NANOSECONDS);
      set = true;
    } catch (RejectedExecutionException closed) {
      set = false;
    }
  }

  private void ring() {
    synchronized (this) {
      set = false;
      rungNanos = System.nanoTime();
    }
    sweep.run();
  }
}
