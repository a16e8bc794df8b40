package io.caxton.client.agent.effect;

import io.caxton.client.QuotaExceeded;
import io.caxton.client.quota.QuotaRetry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes a client call inside a step or effect wait for a quota, so that the code is not repeated.
 */
record QuotaWait(Scope scope) implements QuotaRetry {
  private static final long MILLIS_MAX = 3_600_000;

  @Override
  public <T> CompletableFuture<T> around(Supplier<CompletableFuture<T>> call) {
    boolean byEngine;
    synchronized (scope.live.lock) {
      byEngine = !scope.activity.isOutside(Thread.currentThread());
    }
    if (byEngine || scope.live.host.cacheSize().isEmpty()) {
      return call.get();
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    send(call, result, Threads.millis() + MILLIS_MAX);
    return result;
  }

  private <T> void send(
      Supplier<CompletableFuture<T>> call, CompletableFuture<T> result, long endMillis) {
    var unused =
        call.get()
            .whenComplete(
                (value, failure) -> {
                  if (failure == null) {
                    result.complete(value);
                  } else if (failure instanceof QuotaExceeded full
                      && Threads.millis() < endMillis) {
                    Threads.start(
                        () -> {
                          scope.live.until(scope, TryPauses.Pause.after(full, 0).start(scope.live));
                          if (scope.live.holding(0, () -> scope.closed || result.isDone())) {
                            result.completeExceptionally(full);
                          } else {
                            send(call, result, endMillis);
                          }
                        });
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
  }
}
