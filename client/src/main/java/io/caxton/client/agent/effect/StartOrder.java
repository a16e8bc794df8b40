package io.caxton.client.agent.effect;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives each of a handler's threads a head start over the next, so that they reach a lock in order.
 */
final class StartOrder {
  private static final long HEAD_START_MILLIS = 8;
  private static final long POLL_NANOS = 100_000;
  private static final long QUEUED_MILLIS_MAX = 5_000;

  /** Limits the cost of a large fan-out. */
  private static final int THREADS_MAX = 32;

  private final Invocation live;
  private AtomicBoolean previousUnseen = new AtomicBoolean();
  private int threads;
  private long queuedMillis;

  StartOrder(Invocation live) {
    this.live = live;
  }

  /** The handler's own thread is creating one, which clears the flag at its first operation. */
  void before(AtomicBoolean unseen) {
    if (previousUnseen.get() && threads++ < THREADS_MAX) {
      // The scheduler must not take this pause for the end of the handler's reaction.
      synchronized (live.lock) {
        live.root.activity.waking++;
      }
      // Virtual threads are dequeued in order, so the time in a busy scheduler's queue is excluded.
      Thread follower = Thread.ofVirtual().inheritInheritableThreadLocals(false).start(() -> {});
      long begun = Threads.millis();
      Uninterruptibles.joinUninterruptibly(
          follower, Duration.ofMillis(Math.max(1, QUEUED_MILLIS_MAX - queuedMillis)));
      queuedMillis += Threads.millis() - begun;
      long untilMillis = Threads.millis() + HEAD_START_MILLIS * Math.min(4, 1 + live.replays());
      while (previousUnseen.get() && Threads.millis() < untilMillis) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      synchronized (live.lock) {
        live.root.activity.waking--;
      }
    }
    previousUnseen = unseen;
  }
}
