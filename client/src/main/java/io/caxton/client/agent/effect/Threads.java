package io.caxton.client.agent.effect;

import io.caxton.client.trace.CurrentTrace;
import io.caxton.client.trace.LogContext;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts and pauses the engine's threads. */
final class Threads {
  /** A time limit in milliseconds that never passes, and that can be added to a time. */
  static final long FOREVER = Long.MAX_VALUE / 4;

  private static final long START_NANOS = System.nanoTime();

  private Threads() {}

  /** A monotonic time above 0. */
  static long millis() {
    return 1 + (System.nanoTime() - START_NANOS) / 1_000_000;
  }

  static void start(Runnable work) {
    Thread.startVirtualThread(CurrentTrace.OF_PROGRAM.carry(LogContext.carry(work)));
  }

  /** Runs the action after the delay, or as soon as {@code early} is complete. */
  static void after(long millis, CompletableFuture<?> early, Runnable action) {
    Thread.startVirtualThread(
        () -> {
          await(millis, () -> {}, early);
          action.run();
        });
  }

  /** Waits for any of the futures. An interrupt is reported and kept, but does not end the wait. */
  static void await(long millis, Runnable onInterrupt, CompletableFuture<?>... futures) {
    CompletableFuture<?> any = futures.length == 1 ? futures[0] : CompletableFuture.anyOf(futures);
    long end = millis() + millis;
    boolean interrupted = false;
    while (!any.isDone()) {
      try {
        var unused = millis == FOREVER ? any.get() : any.get(end - millis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
        onInterrupt.run();
      } catch (ExecutionException | CancellationException | TimeoutException over) {
        break;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
