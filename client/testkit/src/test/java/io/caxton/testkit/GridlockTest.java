package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays can deadlock when each holds some permits of a shared limiter. */
@Tag("long")
class GridlockTest extends WorkflowTestBase {
  @Test
  void shouldLetReplaysTakeTurnsAtALimiter() throws Exception {
    var shared = new Semaphore(4, true);
    var allTaken = new CountDownLatch(4);
    serve(
        FLOW,
        (run, input) -> {
          boolean replays = run.task().attempt() > 1;
          Semaphore slots = replays ? shared : new Semaphore(2);
          CountDownLatch taken = replays ? allTaken : new CountDownLatch(1);
          var first = new CompletableFuture<String>();
          Function<String, Callable<String>> branch =
              n ->
                  () -> {
                    if (n.equals("1")) {
                      taken.await();
                    }
                    slots.acquire();
                    try {
                      taken.countDown();
                      run.step("call-" + n, String.class, () -> n.equals("1") ? n : first.get());
                      return first.complete(n) ? note(n) : n;
                    } finally {
                      slots.release();
                    }
                  };
          try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
            for (var each : pool.invokeAll(List.of(branch.apply("0"), branch.apply("1")))) {
              each.get();
            }
          }
          replayOnce(run);
          return "";
        });
    for (var handle : Stream.generate(() -> FLOW.submit(client, "")).limit(20).toList()) {
      handle.result(Duration.ofMinutes(2));
    }
    assertThat(calls).containsOnly("1");
  }
}
