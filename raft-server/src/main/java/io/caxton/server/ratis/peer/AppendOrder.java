package io.caxton.server.ratis.peer;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Appends enter the log one at a time, and are answered in that order, whichever connection brought
 * them. Ratis acknowledges at once what its log holds already, also while that waits for the disk:
 * entries that a leader sends again would count as durable too early. Thread-safe.
 */
public final class AppendOrder {
  /** Completes, and never fails, when all so far have their answer. */
  private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

  synchronized <R> CompletableFuture<R> next(
      CheckedSupplier<CompletableFuture<R>, IOException> append) throws IOException {
    CompletableFuture<R> own = append.get();
    CompletableFuture<R> reply = answered.isDone() ? own : answered.thenCompose(before -> own);
    answered = reply.handle((done, thrown) -> null);
    return reply;
  }

  /**
   * Runs an action that may reset the log, after all earlier appends are answered and before the
   * next one starts. A reset discards pending writes, which would then hold up every later answer.
   * The caller must not hold the division's lock.
   */
  public synchronized <R> R between(CheckedSupplier<R, IOException> action) throws IOException {
    IOUtils.getFromFuture(answered, () -> "the pending log writes", TimeDuration.ONE_MINUTE);
    return action.get();
  }
}
