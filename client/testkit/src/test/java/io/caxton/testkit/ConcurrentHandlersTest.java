package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.HistoryEntry;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.v1.NewQuestion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordinary threads and futures behave the same with and without replays. */
class ConcurrentHandlersTest extends WorkflowTestBase {
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  private String find(String name) throws Exception {
    return name.equals("ann") ? gate.get() : name;
  }

  @ParameterizedTest
  @ValueSource(strings = {"virtual", "platform", "futures"})
  void shouldDeliverOutcomesInTheirRecordedOrder(String kind) throws Exception {
    ExecutorService pool =
        closing(
            kind.equals("virtual")
                ? Executors.newVirtualThreadPerTaskExecutor()
                : Executors.newFixedThreadPool(2));
    start(
            (run, input) -> {
              Function<String, CompletableFuture<String>> find =
                  name ->
                      kind.equals("futures")
                          ? run.untyped()
                              .effectAsync(name, EffectPolicy.REPEAT, call -> bytes(find(name)))
                              .thenApply(ByteString::toStringUtf8)
                          : CompletableFuture.supplyAsync(
                              () -> run.step(name, String.class, () -> find(name)), pool);
              Stream.of("ann", "bob")
                  .map(
                      name ->
                          find.apply(name)
                              .thenApply(this::note)
                              .thenRun(() -> gate.complete("ann")))
                  .toList()
                  .forEach(CompletableFuture::join);
              replayOnce(run);
              return "";
            })
        .result(PATIENCE);
    assertThat(calls).containsExactly("bob", "ann", "bob", "ann");
  }

  private String hang(boolean wraps) throws Exception {
    try {
      return gate.complete(note("slow")) + new CompletableFuture<String>().get();
    } catch (InterruptedException interrupt) {
      throw wraps ? new IllegalStateException(interrupt) : interrupt;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotRestartAStepThatInvokeAnyCancelled(boolean wraps) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                note(
                    pool.invokeAny(
                        List.of(
                            () -> run.step("slow", String.class, () -> hang(wraps)),
                            () -> run.signal("unused", "go", String.class),
                            () -> run.step("é@x", String.class, () -> "not " + gate.get()))));
              }
              replayOnce(run);
              return run.signal("late", "go", String.class);
            });
    soon().until(() -> calls.size() >= 3);
    handle.signal("go", "kept");
    assertThat(handle.result(PATIENCE)).isEqualTo("kept");
    assertThat(calls).containsOnly("slow", "not slow").containsOnlyOnce("slow");
    assertThat(handle.history()).extracting(HistoryEntry::key).contains(":c3:a9:40x");
  }

  @Test
  void shouldResumeWaitingRunsWithoutAReplayOrASlot() throws Exception {
    closing(
        Worker.builder(client)
            .concurrency(1)
            .handle(
                FLOW,
                (run, input) -> {
                  run.sleep(note(input), Duration.ofMillis(10));
                  return input.length() == 1 ? "" : run.call("next", FLOW, input.substring(1));
                })
            .start());
    FLOW.submit(client, "abc").result(PATIENCE);
    assertThat(calls).containsExactly("abc", "bc", "c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void shouldContinueAThreadBehindASharedLimiter(boolean restart) throws Exception {
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          var unused =
              CompletableFuture.runAsync(
                  () -> {
                    String reply = gate.join();
                    run.step("send", () -> FLOW.handle(client, run.id()).signal("reply", reply));
                  },
                  Thread::startVirtualThread);
          return run.signal("reply", "reply", String.class);
        };
    Worker first = serve(FLOW, handler);
    RunHandle<String> handle = FLOW.submit(client, "");
    awaitSuspended(handle, "reply");
    if (restart) {
      first.close();
      serve(FLOW, handler);
    }
    gate.complete("pong");
    assertThat(handle.result(PATIENCE)).isEqualTo("pong");
  }

  @Test
  void shouldNotKeepTheHolderOfALimiterFromASlot() throws Exception {
    Semaphore limiter = new Semaphore(1);
    serve(
        FLOW,
        (run, input) -> {
          limiter.acquire();
          try {
            run.sleep("pause", Duration.ofMillis(1));
            return input;
          } finally {
            limiter.release();
          }
        });
    for (var handle : Stream.generate(() -> FLOW.submit(client, "done")).limit(100).toList()) {
      assertThat(handle.result(PATIENCE)).isEqualTo("done");
    }
  }

  @Test
  @Tag("long")
  void shouldRejectAnEffectThatFollowsFromOvertakingALateBranch() throws Exception {
    var permit = new Semaphore(0);
    var handle =
        start(
            (run, input) -> {
              boolean replays = calls.contains("late");
              var begun = new CompletableFuture<String>();
              var winner = new CompletableFuture<String>();
              var first = run.startStep("first", String.class, begun::get);
              var last = run.startStep("last", String.class, winner::get);
              Thread.startVirtualThread(
                  () -> {
                    if (replays) {
                      permit.acquireUninterruptibly();
                      return;
                    }
                    run.step("late", String.class, () -> begun.complete("") + gate.get());
                    winner.complete("late");
                  });
              first.get();
              gate.complete("");
              last.get();
              String payee = winner.getNow("last");
              run.effect("pay-" + payee, String.class, call -> note(payee));
              replayOnce(run);
              return "";
            });
    assertThatThrownBy(() -> handle.result(Duration.ofMinutes(2)))
        .hasMessageContaining("in place of the recorded 'pay-late'");
    permit.release(100);
    assertThat(calls).containsExactly("late");
  }

  @Test
  void shouldKeepTextThroughRetriesAndReplays() throws Exception {
    ExecutorService callbacks = closing(Executors.newSingleThreadExecutor());
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.say("> ");
              run.step(
                  "draft",
                  String.class,
                  StepPolicy.tries(2, Duration.ZERO),
                  () -> {
                    callbacks.submit(() -> run.say(calls.isEmpty() ? "Oops." : "Draft.")).get();
                    return note("try") + calls.get(1);
                  });
              replayOnce(run);
              run.say(" Sent.");
              return "";
            });
    assertThat(output(handle)).isEqualTo("> Draft. Sent.");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void shouldKeepTheOrderOfBranchesThatPause(boolean sleeps) throws Exception {
    start(
            (run, input) -> {
              try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
                pool.invokeAll(
                    List.<Callable<Object>>of(
                        () -> note(run.step("ann", String.class, gate::get)),
                        () -> {
                          run.step("bob", () -> {});
                          if (sleeps) {
                            Thread.sleep(400);
                          } else {
                            try {
                              new CompletableFuture<String>().get(400, TimeUnit.MILLISECONDS);
                            } catch (TimeoutException expected) {
                              // The branch continues without the value.
                            }
                          }
                          note("bob");
                          return gate.completeOnTimeout("ann", 200, TimeUnit.MILLISECONDS);
                        }));
              }
              replayOnce(run);
              return "";
            })
        .result(PATIENCE);
    assertThat(calls).containsExactly("bob", "ann", "bob", "ann");
  }

  @Test
  void shouldOrderTheAnswersOfTheByteLevelApi() throws Exception {
    var handle =
        start(
            (run, input) -> {
              List<String> order = new CopyOnWriteArrayList<>();
              var effects =
                  run.untyped()
                      .effectAsync("first", EffectPolicy.REPEAT, call -> bytes(""))
                      .thenRun(
                          () -> {
                            for (int i = 0; i < 5; i++) {
                              run.scope(i).step("more", () -> {});
                            }
                            order.add("steps");
                          });
              run.untyped()
                  .ask("ok", NewQuestion.newBuilder().setText("Pay?").addChoices("yes").build());
              order.add("answer");
              effects.join();
              note(order.toString());
              replayOnce(run);
              return "";
            });
    awaitSuspended(handle, "ok");
    client.questions().answer(openQuestion().getId(), "yes", "ops").join();
    handle.result(PATIENCE);
    assertThat(calls).containsExactly("[steps, answer]", "[steps, answer]");
  }

  @Test
  void shouldLetATimeoutOfTheHandlerExpireAgain() throws Exception {
    start(
            (run, input) -> {
              var slow =
                  run.untyped().effectAsync("slow", EffectPolicy.REPEAT, call -> bytes(gate.get()));
              try {
                slow.get(1, TimeUnit.SECONDS);
              } catch (TimeoutException expired) {
                gate.complete(note("expired"));
              }
              slow.get(1, TimeUnit.HOURS);
              note("version " + run.version("change", 1));
              replayOnce(run);
              return "";
            })
        .result(PATIENCE);
    assertThat(calls).containsExactly("expired", "version 1", "expired", "version 1");
  }

  @Test
  @Tag("slow")
  void shouldWaitInAReplayWhileAnotherRunHoldsALimiter() throws Exception {
    var holding = new CompletableFuture<String>();
    serve(
        CHILD,
        (run, input) -> run.step("call-2", String.class, () -> holding.complete("") + gate.get()));
    CHILD.submit(client, "");
    holding.get();
    Semaphore limiter = new Semaphore(1);
    var handle =
        start(
            (run, input) -> {
              var deadline = run.startSignal("deadline", "deadline", String.class);
              var call =
                  CompletableFuture.runAsync(
                      () -> {
                        limiter.acquireUninterruptibly();
                        run.step("call-1", () -> {});
                        note("call");
                      },
                      Thread::startVirtualThread);
              note(deadline.get());
              call.get();
              replayOnce(run);
              return "";
            });
    soon().until(() -> calls.size() == 1);
    handle.signal("deadline", "late");
    soon().until(limiter::hasQueuedThreads);
    int seen = calls.size();
    soon().during(Duration.ofSeconds(8)).until(() -> calls.size() == seen);
    limiter.release(10);
    gate.complete("");
    handle.result(PATIENCE);
    assertThat(String.join(" ", calls)).matches("(call )+late call late");
  }
}
