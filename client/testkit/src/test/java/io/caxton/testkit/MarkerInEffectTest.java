package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a version marker returns inside an effect that is repeated. */
class MarkerInEffectTest extends WorkflowTestBase {
  private static void prepare(DurableRun run, String kind, String key) {
    switch (kind) {
      case "step" -> run.step(key, () -> {});
      case "effect" -> run.effect(key, String.class, call -> "done");
      case "sleep" -> run.sleep(key, Duration.ofMillis(50));
      case "started" -> run.startSleep(key, Duration.ofHours(1));
      default -> {}
    }
  }

  @ParameterizedTest
  @CsvSource({"none,step", "step,none", "effect,none", "sleep,none", "started,none", "step,sleep"})
  void shouldKeepACallOfOldCodeOnItsPath(String old, String added) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.effect(
                  "pay",
                  String.class,
                  call -> {
                    prepare(run, old, "old");
                    if (calls.isEmpty()) {
                      note("old");
                      throw new TimeoutException("lost");
                    }
                    prepare(run, added, "added");
                    return note(run.version("v", 1) > 0 ? "new" : "old");
                  });
              return "version " + run.version("later", 1);
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("version 1");
    assertThat(calls).containsExactly("old", "old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBeNewIfTheEarlierTryStoppedAtAnOperation(boolean asks) throws Exception {
    WorkflowHandler<String, String> handler =
        (run, input) ->
            run.effect(
                "pay",
                String.class,
                call -> {
                  note("try");
                  run.step("prepare", () -> {});
                  if (asks) {
                    run.ask("approve", Ask.of("Pay?"));
                  }
                  run.effect(
                      "inner",
                      String.class,
                      inner -> {
                        if (calls.size() == 1) {
                          throw new TimeoutException("lost");
                        }
                        return "done";
                      });
                  return "version " + run.version("v", 1);
                });
    var first = serve(FLOW, handler);
    RunHandle<String> handle = FLOW.submit(client, "input");
    if (asks) {
      var question = handle.awaitQuestion("pay/approve", PATIENCE);
      awaitSuspended(handle, "");
      first.close();
      question.answer("yes");
      serve(FLOW, handler);
    } else {
      assertFailsOnce(handle, "may have acted");
      handle.resume();
    }
    assertThat(handle.result(PATIENCE)).isEqualTo("version 1");
    assertThat(calls).hasSize(2);
  }

  @Test
  void shouldNotTakeTheQuestionOfAHeldEffectForOldCode() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) ->
                run.effect(
                    "pay",
                    String.class,
                    EffectPolicy.holdFor("ops"),
                    call -> {
                      if (call.number() == 1) {
                        throw new TimeoutException("lost");
                      }
                      return "version " + run.version("v", 1);
                    }));
    var question = handle.awaitQuestion("pay/unknown-1", PATIENCE);
    awaitSuspended(handle, "");
    question.answer("repeat");
    assertThat(handle.result(PATIENCE)).isEqualTo("version 1");
  }
}
