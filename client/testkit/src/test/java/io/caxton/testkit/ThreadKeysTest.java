package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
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
