package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.durable.HistoryEntry;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.StepFailed;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.run.Budgets;
import io.caxton.client.store.ObjectStore;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.DeadSelection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Steps, effects, recorded values and payloads in the typed API. */
class WorkflowCallsTest extends WorkflowTestBase {
  record Order(String id, int cents) {}

  @Test
  void shouldReturnTheSameDecodedValuesInEveryPass() throws Exception {
    Order original = new Order("A7", 900);
    Set<List<?>> passes = ConcurrentHashMap.newKeySet();
    caxton.advance(Duration.ofDays(3));
    Instant before = caxton.now().minusSeconds(1);
    RunHandle<String> handle =
        start(
            (run, input) -> {
              List<Order> orders =
                  run.step(
                      "load",
                      new TypeRef<List<Order>>() {},
                      () -> {
                        note("load");
                        return List.of(original);
                      });
              assertThat(orders.getFirst()).isEqualTo(original).isNotSameAs(original);
              Instant now = run.now("now");
              passes.add(List.of(orders, now, run.uuid("id"), run.random("dice").nextLong()));
              run.sleep("month", Duration.ofDays(30));
              return now.toString();
            });
    awaitSuspended(handle, "month");
    caxton.advance(Duration.ofDays(29));
    assertThat(handle.isDone()).isFalse();
    caxton.advance(Duration.ofDays(1));

    assertThat(Instant.parse(handle.result(PATIENCE))).isBetween(before, before.plusSeconds(120));
    assertThat(passes).hasSize(1);
    assertThat(calls).containsExactly("load");
    assertThat(ended(handle.id()).getFailuresList()).isEmpty();
  }

  @Test
  void shouldReplayAFailedStepUntilARedrive() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> later = run.startSignal("later", "later", String.class);
              try {
                run.step(
                    "flaky",
                    String.class,
                    StepPolicy.tries(3, Duration.ofMillis(1)),
                    () -> {
                      note("try");
                      if (calls.size() <= 3) {
                        throw new IOException("down");
                      }
                      return "up";
                    });
              } catch (StepFailed failed) {
                run.signal("go", "go", Void.class);
                throw failed;
              }
              return later.get();
            });
    awaitSuspended(handle, "go");
    handle.signal("go");
    assertFailsOnce(handle, "step 'flaky'", "down");
    assertThat(calls).hasSize(3);

    client.deadTasks().redrive(DeadSelection.newBuilder().addTaskIds(handle.id()).build()).join();
    handle.signal("later", "recovered");
    assertThat(handle.result(PATIENCE)).isEqualTo("recovered");
  }

  @Test
  void shouldTimeOutAStepThatIgnoresInterrupts() throws Exception {
    Semaphore hang = new Semaphore(0);
    assertFailsOnce(
        start(
            (run, input) ->
                run.step(
                    "hang",
                    String.class,
                    StepPolicy.ONCE.timeout(Duration.ofMillis(50)),
                    () -> {
                      hang.acquireUninterruptibly();
                      return "";
                    })),
        "no result within 50 ms");
    hang.release();
  }

  @Test
  void shouldNameTheFieldOfUndecodableInput() throws Exception {
    Workflow<Order, String> orders = Workflow.of("orders", Order.class, String.class);
    serve(orders, (run, order) -> note(order.id()));
    Map.of(
            "{'id':'A7','cents':'many'}",
            "$.cents",
            "{'id':'A7','cents':1,'cnets':1}",
            "cnets",
            "null",
            "is null")
        .forEach(
            (json, problem) ->
                assertFailsOnce(
                    orders.handle(client, submit(task("orders", json.replace('\'', '"')))),
                    problem));
    assertThat(calls).isEmpty();
  }

  @Test
  void shouldFailOnceForMistakesEvenIfTheHandlerCatchesThem() throws Exception {
    String large = "x".repeat(2 << 20);
    serve(
        FLOW,
        (run, input) -> {
          try {
            return switch (input) {
              case "step" -> run.step("big", String.class, () -> note(input) + large);
              case "effect" ->
                  run.effect(
                      "big",
                      String.class,
                      EffectPolicy.REPEAT.tries(3, Duration.ZERO),
                      call -> note(input) + large);
              case "name" -> run.signal("wait", "no spaces", String.class);
              case "twice" -> run.uuid("id") + " " + run.uuid("id");
              default -> large;
            };
          } catch (Exception e) {
            return "swallowed";
          }
        });
    for (String input : List.of("step", "effect", "result")) {
      assertFailsOnce(FLOW.submit(client, input), "2097", "ClientBuilder.store");
    }
    assertFailsOnce(FLOW.submit(client, "name"), "'wait' was rejected");
    assertFailsOnce(FLOW.submit(client, "twice"), "used twice");
    assertThat(calls).containsExactly("step", "effect");
  }

  @Test
  void shouldPassLargeValuesThroughTheStore(@TempDir Path folder) throws Exception {
    CaxtonClient stored =
        closing(caxton.newClient().store(ObjectStore.folder(folder), 1_000).build());
    String large = "x".repeat(1 << 20);
    closing(
        Worker.builder(stored)
            .handle(CHILD, (run, input) -> input)
            .handle(
                FLOW,
                (run, input) ->
                    run.call("child", CHILD, run.step("step", String.class, () -> input))
                        + run.signal("more", "more", String.class))
            .start());
    RunHandle<String> handle = FLOW.submit(stored, large);
    handle.signal("more", large);
    assertThat(handle.result(PATIENCE).equals(large + large)).isTrue();
  }

  @Test
  void shouldGiveTheOldVersionOnlyToRunsThatPassedTheMarker() throws Exception {
    AtomicInteger deployed = new AtomicInteger();
    RunHandle<String> passed =
        start(
            (run, input) -> {
              run.step("outer", () -> run.uuid("nested"));
              run.signal("first", "first", Void.class);
              int version = deployed.get() == 0 ? 0 : run.version("change", deployed.get());
              run.signal("second", "second", Void.class);
              return "v" + version;
            });
    RunHandle<String> before = FLOW.submit(client, "input");
    passed.signal("first");
    awaitSuspended(passed, "second");
    awaitSuspended(before, "first");
    deployed.set(1);
    before.signal("first");
    awaitSuspended(before, "second");
    deployed.set(2);
    passed.signal("second");
    before.signal("second");
    assertThat(passed.result(PATIENCE)).isEqualTo("v0");
    assertThat(before.result(PATIENCE)).isEqualTo("v1");
  }

  @Test
  void shouldForkWithDefaultSettings() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) ->
                run.step("load", String.class, () -> note(input))
                    + run.effect("pay", String.class, call -> call.idempotencyKey()));
    String first = handle.result(PATIENCE);
    caxton.advance(Duration.ofDays(6));
    assertThat(handle.previewFork("pay").repeatedEffects()).containsExactly("pay");
    assertThat(handle.fork("pay").result(PATIENCE)).startsWith("input").isNotEqualTo(first);
    assertThat(calls).containsExactly("input");
    assertThat(handle.history())
        .extracting(HistoryEntry::kind)
        .containsExactly(HistoryEntry.Kind.STEP, HistoryEntry.Kind.EFFECT);
  }

  @Test
  void shouldResolveUnknownOutcomesAndChargeBudgets() throws Exception {
    client.budgets().put(Budgets.charge("acme", "cents", 100), Duration.ZERO).join();
    EffectCall<String> lost =
        call -> {
          throw new TimeoutException(note("lost"));
        };
    RunHandle<String> handle =
        start(
            (run, input) ->
                run.effect(
                        "metered",
                        String.class,
                        EffectPolicy.REPEAT.charging("acme", "cents", 50),
                        call -> {
                          call.spent("acme", "cents", 7);
                          return "a";
                        })
                    + run.effect(
                        "found",
                        String.class,
                        run.askOtherSide(String.class, call -> Optional.of("b")),
                        lost)
                    + run.effect("settled", String.class, EffectPolicy.holdFor("ops"), lost)
                    + run.effect("answered", String.class, EffectPolicy.holdFor("ops"), lost));
    awaitSuspended(handle, "settled");
    handle.settle("settled", "c", "ops");
    awaitSuspended(handle, "answered");
    client
        .questions()
        .answer(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(openQuestion().getId())
                .setAnswer("done")
                .setNote("d")
                .build())
        .join();
    assertThat(handle.result(PATIENCE)).isEqualTo("abcd");
    assertThat(calls).hasSize(3);
    assertThat(budget().getSpent()).isEqualTo(7);
  }

  @Test
  void shouldRecordALangChain4jModel() throws Exception {
    ChatModel model =
        new ChatModel() {
          @Override
          public ChatResponse doChat(ChatRequest request) {
            return ChatResponse.builder().aiMessage(AiMessage.from(note("draft"))).build();
          }
        };
    RunHandle<String> handle =
        start(
            (run, input) -> {
              String draft =
                  new RecordedModel(run.untyped(), "model", model, EffectPolicy.REPEAT).chat(input);
              return draft + run.approve("send", "Send?", draft);
            });
    handle.awaitQuestion("send", PATIENCE).answer("yes", "support");
    assertThat(handle.result(PATIENCE)).isEqualTo("drafttrue");
    assertThat(calls).hasSize(1);
  }
}
