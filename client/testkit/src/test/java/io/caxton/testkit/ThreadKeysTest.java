package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The threads of a step use the handler's keys, so another step must not take their results. */
@Tag("long")
class ThreadKeysTest extends WorkflowTestBase {
  private RunHandle<String> settle(boolean unique, boolean existingPool) throws Exception {
    ExecutorService pool =
        closing(
            existingPool
                ? Executors.newSingleThreadExecutor()
                : Executors.newVirtualThreadPerTaskExecutor());
    pool.submit(() -> {}).get();
    return start(
        (run, input) -> {
          for (String invoice : List.of("x", "y")) {
            run.step(
                invoice,
                String.class,
                () -> {
                  pool.submit(
                          () ->
                              run.effect(
                                  unique ? "pay-" + invoice : "pay",
                                  String.class,
                                  call -> note(invoice)))
                      .get();
                  if (run.task().attempt() == 2) {
                    throw RetryAfter.failure(Duration.ZERO, "replay");
                  }
                  return invoice;
                });
            replayOnce(run);
          }
          return "done";
        });
  }

  @Test
  void shouldNotRepeatARunningEffectBecauseAPoolsThreadIsLate() throws Exception {
    ExecutorService pool = closing(Executors.newSingleThreadExecutor());
    pool.submit(() -> {}).get();
    var passes = new AtomicInteger();
    var handle =
        start(
            (run, input) -> {
              var permit = new CountDownLatch(passes.incrementAndGet() < 3 ? 1 : 0);
              var ended = new CountDownLatch(1);
              var mail =
                  pool.submit(
                      () -> {
                        try {
                          permit.await();
                          return run.effect("mail", String.class, call -> note("mail"));
                        } finally {
                          ended.countDown();
                        }
                      });
              Callable<String> beside =
                  () -> {
                    permit.countDown();
                    ended.await();
                    return "";
                  };
              run.step("first", String.class, beside);
              run.step("second", String.class, () -> "");
              replayOnce(run);
              run.effect("pay", String.class, call -> note("pay") + beside.call());
              return mail.get();
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("mail");
    assertThat(calls).containsExactly("mail", "pay");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRejectAKeyThatASkippedStepHasUsed(boolean existingPool) {
    assertThatThrownBy(() -> settle(false, existingPool).result(Duration.ofSeconds(90)))
        .hasMessageContaining("'pay' is used twice");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGiveAnInterruptedStepItsOwnResults(boolean existingPool) throws Exception {
    RunHandle<String> handle = settle(true, existingPool);
    assertThat(handle.result(PATIENCE)).isEqualTo("done");
    assertThat(
            RunReplay.ofJson(caxton.export(handle.id()))
                .against(
                    FLOW,
                    (run, input) -> {
                      List.of("x", "y").forEach(key -> run.step(key, String.class, () -> key));
                      return "done";
                    })
                .differences())
        .isEmpty();
    assertThat(calls).containsExactly("x", "y");
  }
}
