package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.DurableRun;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A timeout that expires at a limiter in a replay must not change a payment. */
@Tag("long")
class TimedJoinsTest extends WorkflowTestBase {
  @ParameterizedTest
  @ValueSource(strings = {"cancel", "fixed key", "return", "close", "nested", "nested fixed key"})
  void shouldKeepTheAnswerThatCameInTime(String how) throws Exception {
    var passes = new AtomicInteger();
    ExecutorService outer = closing(Executors.newVirtualThreadPerTaskExecutor());
    var handle =
        start(
            (run, input) -> {
              boolean busy = passes.incrementAndGet() == 2;
              String payee =
                  how.startsWith("nested")
                      ? outer.submit(() -> buy(run, how, busy)).get()
                      : buy(run, how, busy);
              replayOnce(run);
              return payee;
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("ann");
    assertThat(calls).containsExactly("ann");
  }

  @Test
  void shouldAcceptAStepAddedAfterAJoinThatDidNotExpire() throws Exception {
    var passes = new AtomicInteger();
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    var handle =
        start(
            (run, input) -> {
              boolean changed = passes.incrementAndGet() > 1;
              for (String phase : List.of("one", "two")) {
                pool.submit(
                        () -> {
                          run.step(phase, String.class, () -> note(phase));
                          Thread.sleep(300);
                          return phase;
                        })
                    .get(30, TimeUnit.SECONDS);
                if (changed && phase.equals("one")) {
                  run.step("added", String.class, () -> note("added"));
                }
              }
              run.effect("pay", String.class, call -> note("pay"));
              replayOnce(run);
              return "done";
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("done");
    assertThat(calls).containsExactly("one", "two", "pay", "added");
  }

  private String buy(DurableRun run, String how, boolean busy) throws Exception {
    String payee = quote(run, !how.equals("close"), busy);
    if (!how.equals("return") || payee.equals("ann")) {
      run.effect(
          how.endsWith("fixed key") ? "pay" : "pay-" + payee, String.class, call -> note(payee));
    }
    return payee;
  }

  private static String quote(DurableRun run, boolean cancels, boolean busy) throws Exception {
    var permit = new CountDownLatch(busy ? 1 : 0);
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> quote =
          pool.submit(
              () -> {
                permit.await();
                return run.step("quote", String.class, () -> "ann");
              });
      try {
        return quote.get(busy ? 1 : 30, TimeUnit.SECONDS);
      } catch (TimeoutException late) {
        quote.cancel(cancels);
        permit.countDown();
        return "bob";
      }
    }
  }
}
