package io.caxton.client.agent.effect;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives each of a handler's threads a head start over the next, so that they reach a lock in order.
 */
final class StartOrder {
  private static final long HEAD_START_MILLIS = 8;
  private static final long POLL_NANOS = 100_000;

  /** Limits the cost of a large fan-out. */
  private static final int THREADS_MAX = 32;

  private final Invocation live;
  private AtomicBoolean previousUnseen = new AtomicBoolean();
  private long untilMillis;
  private int threads;

  StartOrder(Invocation live) {
    this.live = live;
  }

  /** The handler's own thread is creating one, which clears the flag at its first operation. */
  void before(AtomicBoolean unseen) {
    if (isPreviousStarting() && threads++ < THREADS_MAX) {
      // The scheduler must not take this pause for the end of the handler's reaction.
      synchronized (live.lock) {
        live.root.activity.waking++;
      }
      while (isPreviousStarting()) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      synchronized (live.lock) {
        live.root.activity.waking--;
      }
    }
    previousUnseen = unseen;
    untilMillis = Threads.millis() + HEAD_START_MILLIS * Math.min(4, 1 + live.replays());
  }

  private boolean isPreviousStarting() {
    return previousUnseen.get() && Threads.millis() < untilMillis;
  }
}
