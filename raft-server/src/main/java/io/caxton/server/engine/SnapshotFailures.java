package io.caxton.server.engine;

import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The snapshots that were not written, and those who wait for one. Thread-safe. */
public final class SnapshotFailures {
  private final LongAdder count = new LongAdder();
  private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
  private volatile Optional<String> last = Optional.empty();

  void written() {
    last = Optional.empty();
  }

  void failed(IOException cause) {
    String why = "the last snapshot was not written: " + cause.getMessage();
    last = Optional.of(why);
    count.increment();
    waiting.forEach(
        one -> one.completeExceptionally(RefusedException.of(ErrorReason.INTERNAL, why)));
  }

  /** Since this node started. */
  public long count() {
    return count.sum();
  }

  /** Why the last one was not written; empty if it was. */
  public Optional<String> last() {
    return last;
  }

  /** The answer of what asks for a snapshot, or the reason why one fails before that. */
  public <T> CompletableFuture<T> unlessOneFails(Supplier<CompletableFuture<T>> asking) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    waiting.add(answer);
    answer.whenComplete((taken, failure) -> waiting.remove(answer));
    CompletableFuture.completedFuture(asking)
        .thenCompose(Supplier::get)
        .whenComplete(
            (taken, failure) -> {
              if (failure == null) {
                answer.complete(taken);
              } else {
                answer.completeExceptionally(failure);
              }
            });
    return answer;
  }
}
