package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.AgentEpoch;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.CallFailures;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.HistoryEntry;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.Worker;
import io.caxton.client.run.Budgets;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.TaskChange;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call is repeated only after a fault of its own, and only as its policy allows. */
@Tag("slow")
class PaidCallsTest extends WorkflowTestBase {
  public static final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Rejected(String status) {
      super(status);
    }

    public int statusCode() {
      return Integer.parseInt(getMessage());
    }

    public HttpHeaders headers() {
      return HttpHeaders.of(
          Map.of("Retry-After", List.of("3600")), (name, value) -> statusCode() == 429);
    }
  }

  private final AtomicInteger tries = new AtomicInteger();

  private String failing(Exception... errors) throws Exception {
    if (tries.incrementAndGet() <= errors.length) {
      throw errors[tries.get() - 1];
    }
    return "ok";
  }

  @Test
  void shouldKeepDoubtWithoutRepeatingASiblingThatWaits() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> pay =
                  run.startEffect(
                      "pay",
                      String.class,
                      EffectPolicy.holdFor("ops"),
                      call -> note("sent") + run.signal("done", "done", String.class));
              return run.effect(
                      "other",
                      String.class,
                      call -> failing(new TimeoutException(), new Rejected("409")))
                  + pay.get();
            });
    awaitSuspended(handle, "done");
    handle.signal("done", "!");
    assertThat(handle.result(PATIENCE)).isEqualTo("oksent!");
    assertThat(calls).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAwaitRetryAfterAndStopAtThePredicate(boolean step) {
    Callable<String> body =
        () -> failing(new Rejected("429"), new Rejected("429"), new Rejected("400"));
    RunHandle<String> handle =
        start(
            (run, input) -> {
              try {
                return step
                    ? run.step(
                        "model",
                        String.class,
                        StepPolicy.DEFAULT.retryIf(CallFailures::isTransient),
                        body)
                    : run.effect(
                        "model",
                        String.class,
                        EffectPolicy.REPEAT.retryIf(CallFailures::isTransient),
                        call -> body.call());
              } catch (OperationFailed failed) {
                note(
                    failed.type()
                        + failed.status().orElseThrow()
                        + (failed.getCause() instanceof Rejected));
                run.sleep("replay", Duration.ofMinutes(1));
                throw failed;
              }
            });
    caxton.advance(Duration.ofMinutes(58));
    assertThat(tries).hasValue(1);
    caxton.advance(Duration.ofHours(2));
    assertFailsOnce(handle, "400");
    assertThat(tries).hasValue(3);
    assertThat(calls).containsExactly("Rejected400true", "Rejected400true");
    assertThat(ended(handle.id()).getFailures(0).getTraceback()).contains("PaidCallsTest.java");
  }

  @Test
  void shouldRejectKeyedStateThatAStepChanges() {
    var add =
        KeyedAgent.of("cart", int[].class, new int[1]).method("add", Void.class, Integer.class);
    closing(
        Worker.builder(client)
            .handle(
                add, (run, state, none) -> run.step("count", Integer.class, () -> ++state.get()[0]))
            .start());
    assertFailsOnce(add.forKey("ann").submit(client, null), "changed inside 'count'");
  }

  @Test
  void shouldFinishAnEffectInsideACancelledStep() throws Exception {
    CompletableFuture<String> begun = new CompletableFuture<>();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> step =
                  run.startStep(
                      "outer",
                      String.class,
                      () ->
                          run.effect(
                                  "pay",
                                  String.class,
                                  call ->
                                      begun.complete("")
                                          + note(run.signal("go", "go", String.class)))
                              + note("too far"));
              begun.get();
              step.cancel();
              return "";
            });
    awaitSuspended(handle, "go");
    handle.signal("go", "paid");
    handle.result(PATIENCE);
    assertThat(calls).containsExactly("paid");
  }

  @Test
  void shouldRecordAResultThatArrivesAfterTheLease() {
    CompletableFuture<String> answer = new CompletableFuture<>();
    // With a long lease, no renewal interrupts the call before it returns.
    Agent agent =
        closing(
            Agent.builder(client)
                .id("flow")
                .queues("flow")
                .lease(Duration.ofMinutes(5))
                .handler(
                    FLOW.taskHandler(
                        (run, input) ->
                            run.effect("pay", String.class, call -> note("sent") + answer.join())))
                .start());
    RunHandle<String> handle = FLOW.submit(client, "");
    soon().until(() -> !calls.isEmpty());
    agent.drain();
    client.agents().deregister(new AgentEpoch(agent.id(), agent.epoch())).join();
    answer.complete("!");
    soon().until(() -> handle.history().getFirst().state() == HistoryEntry.State.DONE);
  }

  @Test
  void shouldNotPayAgainForAnUnusableResult() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) ->
                "" + run.effect("mail", Object.class, call -> new Thread(note("sent"))));
    assertFailsOnce(handle, "the call was made");
    ChangeTasksRequest redrive =
        ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_REDRIVE).build();
    client.tasks().change(redrive).join();
    assertFailsOnce(handle, "the call was made");
    handle.settle("mail", "by hand", "ops");
    client.tasks().change(redrive).join();
    assertThat(handle.result(PATIENCE)).isEqualTo("by hand");
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldLookUpAgainAfterTheThreadThatTimedOut() throws Exception {
    CompletableFuture<String> looked = new CompletableFuture<>();
    EffectCall<Optional<String>> lookUp =
        call -> {
          Optional<String> found = calls.stream().findFirst();
          looked.complete("paid");
          return found;
        };
    start(
            (run, input) ->
                run.effect(
                    "pay",
                    String.class,
                    run.askOtherSide(String.class, lookUp)
                        .timeout(Duration.ofMillis(300))
                        .tries(2, Duration.ZERO),
                    call -> note(looked.join())))
        .result(PATIENCE);
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldChargeTheSumOfReportsAndStopAtAFinalFailure() {
    client.budgets().put(Budgets.charge("acme", "tokens", 10_000), Duration.ZERO).join();
    assertFailsOnce(
        start(
            (run, input) ->
                run.effect(
                    "model",
                    String.class,
                    EffectPolicy.REPEAT.tries(5, Duration.ZERO).charging("acme", "tokens", 1_000),
                    call -> {
                      failing(RetryAfter.release(Duration.ZERO, "busy"));
                      call.spent("acme", "tokens", 300);
                      call.spent("acme", "tokens", 20);
                      throw new FinalFailure("declined");
                    })),
        "declined");
    assertThat(budget().getSpent()).isEqualTo(320);
  }

  record Price(int cents) {
    Price {
      cents *= 100;
    }
  }

  record CorrectedPrice(int cents) {}

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldGiveAKeptResultToCorrectedCode(boolean effect) throws Exception {
    AtomicBoolean corrected = new AtomicBoolean();
    var handle =
        start(
            (run, input) ->
                corrected.get()
                    ? "" + quote(run, effect, CorrectedPrice.class, new CorrectedPrice(0)).cents()
                    : "" + quote(run, effect, Price.class, new Price(5)).cents());
    var redrive = ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_REDRIVE).build();
    assertFailsOnce(handle, "the call was made");
    client.tasks().change(redrive).join();
    assertFailsOnce(handle, "the call was made");
    corrected.set(true);
    client.tasks().change(redrive).join();
    assertThat(handle.result(PATIENCE)).isEqualTo("500");
  }

  private static <T> T quote(DurableRun run, boolean effect, Class<T> type, T value) {
    return effect ? run.effect("quote", type, call -> value) : run.step("quote", type, () -> value);
  }

  @Test
  void shouldJoinTheSplitCharactersOfPoolThreads() {
    String faces = Character.toString(0x1f600) + Character.toString(0x1f914);
    var pools =
        List.of(
            closing(Executors.newSingleThreadExecutor()),
            closing(Executors.newSingleThreadExecutor()));
    pools.forEach(pool -> pool.execute(() -> {}));
    closing(
        Worker.builder(client)
            .handle(
                FLOW,
                (run, input) ->
                    run.step(
                        "models",
                        String.class,
                        () -> {
                          for (int i : List.of(0, 2, 1, 3)) {
                            pools.get(i / 2).submit(() -> run.say(input.substring(i, i + 1))).get();
                          }
                          return "";
                        }))
            .start());
    StringBuilder text = new StringBuilder();
    FLOW.submit(client, faces).follow(text::append).join();
    assertThat(text).hasToString(faces);
  }

  @Test
  void shouldJoinACharacterThatIsSplitBetweenTwoTexts() {
    String smile = "a" + Character.toString(0x1f600) + "b";
    closing(
        Worker.builder(client)
            .handle(
                FLOW,
                (run, input) -> {
                  run.step(
                      "model",
                      () ->
                          List.of(
                                  input.substring(0, 2),
                                  "",
                                  input.substring(2),
                                  input.substring(1, 2))
                              .forEach(run::say));
                  return "";
                })
            .start());
    StringBuilder text = new StringBuilder();
    FLOW.submit(client, smile).follow(text::append).join();
    assertThat(text).hasToString(smile + "?");
  }
}
