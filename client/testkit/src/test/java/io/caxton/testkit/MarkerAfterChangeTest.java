package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change before a version marker does not hide an old run from it. */
class MarkerAfterChangeTest extends WorkflowTestBase {
  private static void add(DurableRun run, String kind, Pending<?> other) {
    switch (kind) {
      case "step" -> run.step("added", () -> {});
      case "sleep" -> run.sleep("added", Duration.ofMillis(100));
      case "all" -> run.all("join", member(run, "a"), member(run, "b"));
      case "any" -> run.any("join", member(run, "a"), member(run, "b"));
      default -> other.get();
    }
  }

  private static Pending<String> member(DurableRun run, String key) {
    return run.startStep(key, String.class, () -> key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"step", "sleep", "all", "any", "moved wait"})
  void shouldRecogniseAnOldRun(String kind) throws Exception {
    check(kind, false);
  }

  /** Each replay first waits for the thread, which might only be slow. */
  @Tag("long")
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  @ParameterizedTest
  @ValueSource(strings = {"step", "sleep", "all", "moved wait"})
  void shouldRecogniseAnOldRunInAThread(String kind) throws Exception {
    check(kind, true);
  }

  private void check(String kind, boolean inThread) throws Exception {
    var passes = new AtomicInteger();
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          boolean isNew = !calls.isEmpty();
          var hasPaid = new CompletableFuture<String>();
          Pending<String> other = run.startStep("other", String.class, hasPaid::get);
          Callable<Boolean> buy =
              () -> {
                if (isNew) {
                  add(run, kind, other);
                }
                String way = isNew && run.version("way", 1) > 0 ? "new" : "old";
                run.effect(way, String.class, call -> note(way));
                return hasPaid.complete("");
              };
          try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            var job = inThread ? pool.submit(buy) : CompletableFuture.completedFuture(buy.call());
            other.get();
            job.get();
          }
          if (passes.incrementAndGet() < 3) {
            throw RetryAfter.failure(Duration.ZERO, "replay");
          }
          return "version " + run.version("later", 1);
        };
    String later = start(handler).result(Duration.ofMinutes(2));
    assertThat(calls).containsExactly("old");
    assertThat(later).isEqualTo("version 1");
  }
}
