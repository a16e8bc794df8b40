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
import org.junit.jupiter.api.Test;

/** The threads of a step use the handler's keys, so another step must not take their results. */
@Tag("long")
class ThreadKeysTest extends WorkflowTestBase {
  private RunHandle<String> settle(boolean unique) {
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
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
  void shouldRejectAKeyThatASkippedStepHasUsed() {
    assertThatThrownBy(() -> settle(false).result(Duration.ofSeconds(90)))
        .hasMessageContaining("'pay' is used twice");
  }

  @Test
  void shouldGiveAnInterruptedStepItsOwnResults() throws Exception {
    assertThat(settle(true).result(PATIENCE)).isEqualTo("done");
    assertThat(calls).containsExactly("x", "y");
  }
}
