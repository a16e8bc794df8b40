package io.caxton.server.grpc.wait;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts a long timeout only for a wait that has not ended soon, because each timer wakes the JDK's
 * timer thread twice. Thread-safe.
 */
final class LazyTimeouts {
  private static final long DELAY_MILLIS = 250;

  private record Wait(CompletableFuture<Boolean> future, long deadlineNanos) {
    void startTimer() {
      future.completeOnTimeout(false, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private final List<Wait> recent = new ArrayList<>();

  /** Completes the future with false after this time. */
  synchronized void add(CompletableFuture<Boolean> future, long millis) {
    Wait wait = new Wait(future, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    if (millis <= DELAY_MILLIS) {
      wait.startTimer();
      return;
    }
    if (recent.isEmpty()) {
      CompletableFuture.delayedExecutor(DELAY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(this::startTimers);
    }
    recent.add(wait);
  }

  private synchronized void startTimers() {
    recent.forEach(Wait::startTimer);
    recent.clear();
  }
}
