package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunCheckTest extends WorkflowTestBase {
  private RunCheck<String, String> check(WorkflowHandler<String, String> handler) {
    return caxton.check(FLOW, handler, "in").setup(calls::clear);
  }

  private void assertFinds(RunCheck<String, String> check, String... words) {
    assertThatThrownBy(() -> check.verify(result -> assertThat(calls).doesNotHaveDuplicates()))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void shouldNameTheOperationOfEachMistake() {
    assertFinds(
        check((run, input) -> run.step("pay", String.class, () -> note("paid"))),
        "a lost result of step 'pay'");
    assertFinds(
        check((run, input) -> run.effect("pay", String.class, call -> note("paid"))),
        "a lost response of effect 'pay'",
        "completed 2 times");
    assertFinds(
        check(
            (run, input) ->
                run.step(
                    "way-" + ThreadLocalRandom.current().nextBoolean(), String.class, () -> "")),
        "a replay began 'way-");
    assertFinds(
        check(
            (run, input) -> {
              List<String> cart = new ArrayList<>();
              run.step("fill", () -> cart.add("book"));
              return cart.toString();
            }),
        "<[book]>",
        "<[]>",
        "fill");
    assertFinds(
        check((run, input) -> run.start("sub", CHILD, UUID.randomUUID().toString()).key()),
        "'sub' was started with");
    assertFinds(
        check((run, input) -> run.signal("go", "go", String.class)).timeout(Duration.ofSeconds(1)),
        "Without an interruption",
        "did not end");
  }

  @Tag("long")
  @Test
  void shouldReplayASlowHandlerLessOften() {
    check(
            (run, input) -> {
              Thread.sleep(Duration.ofSeconds(1));
              return run.step("only", String.class, () -> "done");
            })
        .timeout(Duration.ofSeconds(10))
        .verify(result -> assertThat(result).isEqualTo("done"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLoseTheResponseOfEachParallelEffectInAnyOrder(boolean randomKeys) {
    Set<String> repeated = ConcurrentHashMap.newKeySet();
    Function<String, EffectCall<String>> tool =
        name ->
            call -> {
              // The order changes after the first lost response.
              String first = repeated.isEmpty() ? "a" : "b";
              if (!name.equals(first) && call.number() == 1) {
                soon().until(() -> !calls.isEmpty());
              }
              return note(name);
            };
    check(
            (run, input) -> {
              String prefix = randomKeys ? run.id() : "pay";
              var a = run.startEffect(prefix + "a", String.class, tool.apply("a"));
              var b = run.startEffect(prefix + "b", String.class, tool.apply("b"));
              return a.get() + b.get();
            })
        .verify(
            result ->
                calls.stream()
                    .filter(name -> Collections.frequency(calls, name) > 1)
                    .forEach(repeated::add));
    assertThat(repeated).containsOnly("a", "b");
  }

  @Test
  void shouldFollowContinuations() {
    check(
            (run, input) -> {
              run.effect("same", String.class, call -> input);
              run.step(input, () -> {});
              return input.equals("in") ? run.continueAsNew("again") : "done";
            })
        .verify(result -> assertThat(result).isEqualTo("done"));
    assertFinds(
        check(
            (run, input) ->
                input.equals("in")
                    ? run.continueAsNew("again")
                    : run.effect("pay", String.class, call -> note("paid"))),
        "'pay' in continuation 1");
  }

  @Test
  void shouldNameTheFailureOfAPausedRun() {
    assertFinds(
        caxton.check(
            FLOW.pauseOnFailure(),
            (run, input) -> {
              throw new FinalFailure("declined");
            },
            "in"),
        "paused on a failure",
        "declined");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAcceptAnotherPathAfterAResume(boolean wrapped) {
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          try {
            return run.effect("pay", String.class, call -> calls.getFirst());
          } catch (FinalFailure outage) {
            run.step("alert", () -> {});
            throw wrapped ? new IllegalStateException(outage) : outage;
          }
        };
    caxton
        .check(FLOW.pauseOnFailure().retry(2, Duration.ofMillis(1)), handler, "in")
        .setup(calls::clear)
        .drive(
            run -> {
              soon().until(run::isPaused);
              note("paid");
              run.resume();
            })
        .verify(result -> assertThat(result).isEqualTo("paid"));
  }

  @Test
  void shouldInterruptAKeyedMethod() {
    var pay = KeyedAgent.of("wallet", String.class, "").method("pay", String.class, String.class);
    assertFinds(
        caxton
            .check(
                pay,
                (run, state, input) -> run.effect("pay", String.class, call -> note(state.key())),
                "user-1",
                "in")
            .setup(calls::clear),
        "a lost response of effect 'pay'");
  }

  @Test
  @Tag("long")
  void shouldPassACorrectAgent() {
    AtomicInteger runs = new AtomicInteger();
    check(
            (run, input) -> {
              for (int i = 0; i < 10; i++) {
                run.scope(i).step("think", () -> {});
                run.scope(i).effect("act", String.class, call -> note(call.idempotencyKey()));
              }
              return input;
            })
        .verify(
            result -> {
              runs.incrementAndGet();
              assertThat(Set.copyOf(calls)).hasSize(10);
            });
    assertThat(runs).hasValue(2 + 20 + 20);
  }

  @Test
  @Tag("slow")
  void shouldSkipTimeWithoutOvertakingTheDriver() {
    check(
            (run, input) -> {
              String child = run.call("child", CHILD, input);
              boolean approved =
                  run.approve("ok", Ask.of("Pay?").within(Duration.ofHours(1), "no"));
              return child
                  + approved
                  + run.signal("never", "never", Duration.ofDays(2))
                  + run.effect(
                      "pay", String.class, EffectPolicy.holdFor("ops"), call -> note("paid"));
            })
        .serving(
            worker ->
                worker.handle(
                    CHILD,
                    (run, input) -> {
                      run.sleep("month", Duration.ofDays(30));
                      return input;
                    }))
        .drive(run -> run.awaitQuestion("ok", PATIENCE).answer("yes", "ops"))
        .verify(result -> assertThat(result + calls).isEqualTo("intruefalsepaid[paid]"));
  }

  @Test
  @Tag("slow")
  void shouldReplayAHandlerThatWouldHaveCancelledAHungStep() {
    check(
            (run, input) -> {
              var hung = run.startStep("hung", String.class, new CompletableFuture<String>()::get);
              run.step("work", () -> {});
              hung.cancel();
              return input;
            })
        .verify(result -> assertThat(result).isEqualTo("in"));
  }
}
