package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The threads of a pool that existed before the run can work for its handler or for any step. */
class SharedPoolTest extends WorkflowTestBase {
  private final ExecutorService pool = Executors.newFixedThreadPool(2);
  private final CompletableFuture<String> gate = new CompletableFuture<>();
  private final CompletableFuture<String> entered = new CompletableFuture<>();

  SharedPoolTest() {
    closing(pool::shutdownNow);
    pool.execute(() -> {});
    pool.execute(() -> {});
  }

  private String stream(DurableRun run, String text) throws Exception {
    return pool.submit(() -> run.say(text), text).get();
  }

  private String block() throws Exception {
    entered.complete(note("body"));
    return gate.get();
  }

  private RunHandle<String> startOn(boolean worker, WorkflowHandler<String, String> handler) {
    if (worker) {
      return start(handler);
    }
    agent("flow", FLOW.taskHandler(handler));
    return FLOW.submit(client, "");
  }

  @Test
  void shouldKeepTheTextOfAStepThatAPoolCalled() throws Exception {
    var handle =
        start(
            (run, input) -> {
              pool.submit(() -> run.step("draft", () -> stream(run, "Draft."))).get();
              replayOnce(run);
              run.say(" Sent.");
              return "";
            });
    assertThat(output(handle)).isEqualTo("Draft. Sent.");
  }

  @Test
  void shouldKeepTextWhenASiblingIsRetried() throws Exception {
    var handle =
        start(
            (run, input) -> {
              var flaky =
                  run.startStep(
                      "flaky",
                      String.class,
                      StepPolicy.tries(2, Duration.ZERO),
                      () -> block() + calls.get(1));
              run.step("draft", () -> stream(run, entered.get()));
              gate.complete("");
              return flaky.get();
            });
    assertThat(output(handle)).isEqualTo("body");
  }

  @Test
  void shouldNotRepeatWhatABranchSaidBesideAStep() throws Exception {
    var handle =
        start(
            (run, input) -> {
              var slow = run.startStep("slow", String.class, this::block);
              gate.complete(stream(run, entered.get()));
              slow.get();
              replayOnce(run);
              return "";
            });
    assertThat(output(handle)).isEqualTo("body");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void shouldNotUnwindAWaitInsideAStep(boolean worker) throws Exception {
    var handle =
        startOn(
            worker,
            (run, input) -> {
              String reply =
                  run.step(
                      "outer",
                      String.class,
                      () -> {
                        note("body");
                        return CompletableFuture.supplyAsync(
                                () -> run.signal("go", "go", String.class), pool)
                            .exceptionally(failure -> note("swallowed"))
                            .get();
                      });
              run.step("next", () -> {});
              replayOnce(run);
              return reply;
            });
    if (worker) {
      awaitSuspended(handle, "go");
    } else {
      soon().during(Duration.ofSeconds(3)).until(() -> calls.size() == 1);
    }
    handle.signal("go", "yes");
    assertThat(handle.result(PATIENCE)).isEqualTo("yes");
    assertThat(calls).hasSize(1);
    assertThat(handle.history())
        .extracting(entry -> entry.key())
        .containsOnly("outer", "go", "next");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void shouldNotRepeatACallBesideAWaitingBranch(boolean worker) throws Exception {
    var handle =
        startOn(
            worker,
            (run, input) -> {
              var reply =
                  entered.thenApplyAsync(body -> run.signal("go", "go", String.class), pool);
              run.effect(
                  "slow",
                  String.class,
                  call -> {
                    var unused = gate.completeOnTimeout("", 4, TimeUnit.SECONDS);
                    return block();
                  });
              run.step("send", () -> FLOW.handle(client, run.id()).signal("go", "yes"));
              return reply.get();
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("yes");
    assertThat(calls).containsExactly("body");
  }

  @Test
  void shouldSkipInAReplayWhatAStepBegan() throws Exception {
    start(
            (run, input) -> {
              for (String key : List.of("a", "b", "c")) {
                run.step(
                    key, () -> pool.submit(() -> run.step("in-" + key, () -> note(key))).get());
              }

              replayOnce(run);
              return "";
            })
        .result(PATIENCE);

    assertThat(calls).containsExactly("a", "b", "c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldWakeARunWhoseThreadAppearsAfterItWasUnwound(boolean worker) throws Exception {
    var handle =
        startOn(
            worker,
            (run, input) -> {
              var unused =
                  pool.submit(
                      () -> {
                        String reply = gate.join();
                        run.step("send", () -> FLOW.handle(client, run.id()).signal("go", reply));
                      });
              return run.signal("go", "go", String.class);
            });
    awaitSuspended(handle, "go");
    gate.complete("yes");
    assertThat(handle.result(PATIENCE)).isEqualTo("yes");
  }

  @Test
  void shouldCompleteWithoutAStepThatLostARaceOfFutures() throws Exception {
    var handle =
        start(
            (run, input) ->
                (String)
                    CompletableFuture.anyOf(
                            CompletableFuture.supplyAsync(
                                () -> run.step("hung", String.class, this::block), pool),
                            CompletableFuture.supplyAsync(
                                () -> run.step("fast", String.class, entered::get), pool))
                        .get());
    assertThat(handle.result(PATIENCE)).isEqualTo("body");
  }

  @Test
  @Tag("slow")
  void shouldExplainATimeoutBesideAWaitingThread() {
    var handle =
        start(
            (run, input) ->
                run.step(
                    "outer",
                    String.class,
                    StepPolicy.tries(1, Duration.ZERO).timeout(Duration.ofSeconds(4)),
                    () -> pool.submit(() -> run.signal("go", "go", String.class)).get()));
    assertFailsOnce(handle, "use a new virtual thread");
  }

  @Test
  @Tag("slow")
  void shouldDoubleTheRecheckIntervalUnderTheTestClock() {
    caxton.advance(Duration.ofDays(1));
    agent(
        "flow",
        FLOW.taskHandler(
            (run, input) -> {
              note("pass");
              var unused = pool.submit(() -> run.signal("go", "go", String.class));
              new Semaphore(0).acquire();
              return "";
            }));
    var handle = FLOW.submit(client, "doubling", "");
    for (int pass = 1; pass <= 3; pass++) {
      int passes = pass;
      soon().until(() -> calls.size() == passes);
      awaitSuspended(handle, "go");
      caxton.advance(Duration.ofSeconds(21));
    }
    soon().during(Duration.ofSeconds(1)).until(() -> calls.size() == 3);
  }

  @Test
  void shouldKeepNewTextThatBeginsLikeEarlierText() throws Exception {
    var handle =
        start(
            (run, input) -> {
              run.step("draft", () -> stream(run, "Done soon. "));
              replayOnce(run);
              stream(run, "Done");
              run.sleep("pause", Duration.ofMillis(1));
              return "";
            });
    assertThat(output(handle)).isEqualTo("Done soon. Done");
  }

  @Test
  void shouldNotRepeatTextBesideAStepThatRunsAgain() throws Exception {
    var handle =
        start(
            (run, input) -> {
              var running = new CompletableFuture<String>();
              var said = new CompletableFuture<String>();
              var once = run.startStep("once", String.class, this::block);
              var twice =
                  run.startStep(
                      "twice",
                      String.class,
                      () -> {
                        running.complete("");
                        return said.get();
                      });
              running.get();
              entered.get();
              pool.submit(() -> List.of("a", "b").forEach(run::say)).get();
              gate.complete("");
              once.get();
              if (run.task().attempt() == 1) {
                said.completeExceptionally(RetryAfter.failure(Duration.ZERO, "replay"));
              }
              said.complete("");
              return twice.get();
            });
    assertThat(output(handle)).isEqualTo("ab");
  }
}
