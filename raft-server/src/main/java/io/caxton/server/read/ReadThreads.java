package io.caxton.server.read;

import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Threads for reads that take long, so that nothing else waits for them: few, for they take the
 * processors away from writes. What would wait behind too many is refused, and what nobody waits
 * for any more is dropped. Thread-safe.
 */
public final class ReadThreads implements AutoCloseable {
  static final int WAITING_MAX = 64;
  private static final long RETRY_MILLIS = 500;

  private final ThreadPoolExecutor threads;

  public ReadThreads(String name, int count) {
    threads =
        new ThreadPoolExecutor(
            count,
            count,
            0,
            TimeUnit.MILLISECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            task -> Thread.ofPlatform().name(name).daemon().unstarted(task),
            (task, full) -> {
              throw busy();
            });
  }

  private static RefusedException busy() {
    return RefusedException.retryLater(
        ErrorReason.OVERLOADED,
        WAITING_MAX
            + " list and count requests are already waiting on this node: retry later, or "
            + "send a stale read to another node",
        RETRY_MILLIS);
  }

  /**
   * Runs it when a thread is free; throws OVERLOADED if too many wait for that.
   *
   * @param gone completes when the caller has gone away
   */
  public <T> CompletableFuture<T> run(Supplier<T> read, CompletableFuture<Void> gone) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    Runnable turn = () -> answer(read, answer);
    threads.execute(turn);
    gone.thenRun(
        () -> {
          if (answer.cancel(false)) {
            threads.remove(turn);
          }
        });
    return answer;
  }

  private static <T> void answer(Supplier<T> read, CompletableFuture<T> answer) {
    if (answer.isDone()) {
      return;
    }
    try {
      answer.complete(read.get());
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
