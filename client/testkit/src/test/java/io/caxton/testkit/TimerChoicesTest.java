package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class TimerChoicesTest extends WorkflowTestBase {
  private static final Duration REPLAYS = Duration.ofSeconds(90);

  private RunHandle<String> buy(boolean timestamp) {
    var passes = new AtomicInteger();
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    return start(
        (run, input) -> {
          int pass = passes.incrementAndGet();
          boolean busy = pass > 1 && !timestamp;
          var permit =
              busy ? new CompletableFuture<String>() : CompletableFuture.completedFuture("");
          String payee =
              permit
                  .thenApplyAsync(unused -> run.step("quote", String.class, () -> "ann"), pool)
                  .completeOnTimeout("bob", busy ? 10 : 30_000, TimeUnit.MILLISECONDS)
                  .join();
          String request = timestamp ? payee + " at " + pass : payee;
          run.effect("pay", String.class, call -> note(request));
          replayOnce(run);
          return payee;
        });
  }

  @Test
  void shouldRejectValuesThatATimeoutHasChanged() {
    assertThatThrownBy(() -> buy(false).result(REPLAYS))
        .hasMessageContaining("gave effect 'pay' other values");
    assertThat(calls).containsExactly("ann");
  }

  @Test
  void shouldAcceptValuesThatDifferInEveryPass() throws Exception {
    assertThat(buy(true).result(REPLAYS)).isEqualTo("ann");
    assertThat(calls).containsExactly("ann at 1");
  }

  @Test
  void shouldAcceptARotatedToken() throws Exception {
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    var handle =
        start(
            (run, input) -> {
              String payee =
                  CompletableFuture.supplyAsync(
                          () -> run.step("quote", String.class, () -> "ann"), pool)
                      .completeOnTimeout("bob", 30, TimeUnit.SECONDS)
                      .join();
              String token = run.task().attempt() == 1 ? "old" : "new";
              run.effect("pay", String.class, call -> note(token));
              replayOnce(run);
              return payee;
            });
    assertThat(handle.result(REPLAYS)).isEqualTo("ann");
    assertThat(calls).containsExactly("old");
  }

  @Test
  void shouldRejectATimeoutThatExpiresAfterTheLastOutcome() {
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    var permits = new Semaphore(1);
    var handle =
        start(
            (run, input) -> {
              var quoted = new CountDownLatch(1);
              var job =
                  CompletableFuture.supplyAsync(
                      () -> {
                        run.step("quote", String.class, () -> "");
                        quoted.countDown();
                        permits.acquireUninterruptibly();
                        return "ann";
                      },
                      pool);
              quoted.await();
              String payee =
                  job.completeOnTimeout("bob", calls.isEmpty() ? 30_000 : 10, TimeUnit.MILLISECONDS)
                      .join();
              run.effect("pay", String.class, call -> note(payee));
              replayOnce(run);
              return payee;
            });
    closing((AutoCloseable) () -> permits.release(100));
    assertThatThrownBy(() -> handle.result(REPLAYS))
        .hasMessageContaining("gave effect 'pay' other values");
  }

  @Test
  void shouldNotDelayANewStepAfterAReplayAtTheOriginalSpeed() throws Exception {
    var passes = new AtomicInteger();
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    var handle =
        start(
            (run, input) -> {
              pool.submit(() -> run.step("quote", String.class, () -> "")).get();
              String payee = passes.incrementAndGet() == 2 ? "bob" : "ann";
              run.effect("pay", String.class, call -> note(payee));
              replayOnce(run);
              return run.step("report", String.class, () -> payee);
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("ann");
    assertThat(passes).hasValue(3);
  }
}
