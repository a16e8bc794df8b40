package io.caxton.client.quota;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lets a run repeat the client calls of its steps and effects that a quota rejects. */
public interface QuotaRetry {
  ThreadLocal<QuotaRetry> CURRENT = new ThreadLocal<>();

  /** Makes a call, once or several times. */
  <T> CompletableFuture<T> around(Supplier<CompletableFuture<T>> call);

  /** Applies this to the calls that the code makes on this thread. */
  default <T> T during(Callable<T> code) throws Exception {
    QuotaRetry before = CURRENT.get();
    CURRENT.set(this);
    try {
      return code.call();
    } finally {
      CURRENT.set(before);
    }
  }

  static <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
    QuotaRetry retry = CURRENT.get();
    return retry == null ? call.get() : retry.around(call);
  }
}
