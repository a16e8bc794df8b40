package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DrainingRunsTest extends WorkflowTestBase {
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  @ParameterizedTest
  @CsvSource({"true, 3600000, new", "false, 1, new", "false, 3600000, old"})
  void shouldLeaveACallThatMightBeCutOffToTheNextWorker(
      boolean held, long graceMillis, String payer) throws Exception {
    EffectPolicy policy = held ? EffectPolicy.holdFor("ops") : EffectPolicy.REPEAT;
    Agent old =
        closing(
            Agent.builder(client)
                .id("old")
                .queues("flow")
                .closeGrace(Duration.ofMillis(graceMillis))
                .handler(FLOW.taskHandler(handler("old", policy)))
                .start());
    var handle = FLOW.submit(client, "");
    soon().during(Duration.ofMillis(10)).until(() -> calls.size() == 1);
    old.drain();
    gate.complete("");
    serve(FLOW, handler("new", policy));
    assertThat(handle.result(PATIENCE)).isEqualTo(payer);
    assertThat(calls).containsExactly("think", "nested", payer);
    assertThat(ended(handle.id()).getFailuresCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotRecordWhatInterruptedCodeReturns(boolean step) throws Exception {
    Callable<String> body =
        () -> {
          try {
            return note("try") + gate.get();
          } catch (InterruptedException stopped) {
            return "truncated";
          }
        };
    WorkflowHandler<String, String> handler =
        (run, input) ->
            step
                ? run.step("read", String.class, body)
                : run.effect("read", String.class, call -> body.call());
    Worker old =
        closing(
            Worker.builder(client).closeGrace(Duration.ofMillis(1)).handle(FLOW, handler).start());
    var handle = FLOW.submit(client, "");
    soon().until(() -> calls.size() == 1);
    old.close();
    gate.complete(" again");
    serve(FLOW, handler);
    assertThat(handle.result(PATIENCE)).isEqualTo("try again");
  }

  @Test
  void shouldStartNoHeldEffectOnABusyPool() throws Exception {
    var refused = new CompletableFuture<Boolean>();
    Agent old =
        closing(
            Agent.builder(client)
                .id("old")
                .queues("flow")
                .handler(
                    FLOW.taskHandler(
                        (run, input) -> {
                          try (var pool = Executors.newFixedThreadPool(2)) {
                            var busy =
                                pool.submit(
                                    () ->
                                        run.step(
                                            "busy",
                                            String.class,
                                            () -> note("busy") + refused.join()));
                            var unused =
                                gate.thenApplyAsync(
                                        open ->
                                            run.effect(
                                                "pay",
                                                String.class,
                                                EffectPolicy.holdFor("ops"),
                                                call -> note("pay")),
                                        pool)
                                    .whenComplete((paid, exit) -> refused.complete(exit != null));
                            return busy.get();
                          }
                        }))
                .start());
    FLOW.submit(client, "");
    soon().until(() -> calls.size() == 1);
    old.drain();
    gate.complete("");
    assertThat(refused).succeedsWithin(PATIENCE).isEqualTo(true);
    assertThat(calls).containsExactly("busy");
  }

  private WorkflowHandler<String, String> handler(String worker, EffectPolicy policy) {
    return (run, input) -> {
      run.step(
          "think",
          String.class,
          () ->
              note("think")
                  + gate.get()
                  + run.effect("nested", String.class, policy, call -> note("nested")));
      return run.effect("pay", String.class, policy, call -> note(worker));
    };
  }
}
