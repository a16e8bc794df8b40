package io.caxton.server.ratis.peer;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Appends enter the log one at a time, and are answered in that order, whichever connection brought
 * them. Ratis acknowledges at once what its log holds already, also while that waits for the disk:
 * entries that a leader sends again would count as durable too early. Thread-safe.
 */
final class AppendOrder {
  private static final CompletableFuture<?> NONE = CompletableFuture.completedFuture(null);

  /** Completes, and never fails, when all so far have their answer. */
  private CompletableFuture<?> answered = NONE;

  synchronized <R> CompletableFuture<R> next(
      CheckedSupplier<CompletableFuture<R>, IOException> append) throws IOException {
    CompletableFuture<R> own = append.get();
    CompletableFuture<R> reply = answered.isDone() ? own : answered.thenCompose(before -> own);
    answered = reply.handle((done, thrown) -> null);
    return reply;
  }

  /** A snapshot has replaced the log: writes that waited are never done, and never answered. */
  synchronized void forget() {
    answered = NONE;
  }
}
