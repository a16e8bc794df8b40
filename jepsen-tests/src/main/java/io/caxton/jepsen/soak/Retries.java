package io.caxton.jepsen.soak;

import io.caxton.client.CaxtonException;
import io.caxton.v1.ErrorReason;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Repeats idempotent calls through kills and overload, as an application would. */
final class Retries {
  /** Long enough that a slow machine is not mistaken for a stuck cluster. */
  static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final Set<ErrorReason> NEVER_EXPECTED =
      Set.of(ErrorReason.NOT_FOUND, ErrorReason.INVALID_ARGUMENT, ErrorReason.INTERNAL);

  private final SoakReport report;

  Retries(SoakReport report) {
    this.report = report;
  }

  <T> T join(String what, Supplier<CompletableFuture<T>> call) throws Exception {
    return call(what, () -> call.get().get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
  }

  <T> T call(String what, Callable<T> call) throws Exception {
    Duration until = report.elapsed().plus(PATIENCE);
    while (true) {
      try {
        return call.call();
      } catch (TimeoutException e) {
        throw new Violation(what + " did not finish in " + PATIENCE.toMinutes() + " minutes");
      } catch (CaxtonException | ExecutionException e) {
        Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
        if (!(cause instanceof CaxtonException error)) {
          throw e;
        }
        if (NEVER_EXPECTED.contains(error.reason()) || report.elapsed().compareTo(until) > 0) {
          throw new Violation(what + " failed: " + error.getMessage());
        }
        report.count("calls_retried");
        Thread.sleep(1_000);
      }
    }
  }
}
