package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.DefiniteFailure;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.ChildFailed;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.RunCancelled;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.WaitCancelled;
import io.caxton.client.durable.Workflow;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Signals, approvals, races, children and cancellation in the typed API. */
class WorkflowWaitsTest extends WorkflowTestBase {
  private final CompletableFuture<String> gate = new CompletableFuture<>();

  @Test
  void shouldConsumeBufferedSignalsOnceAndInOrder() throws Exception {
    RunHandle<String> handle = FLOW.submit(client, "");
    String large = "b".repeat(5_000);
    assertThat(handle.signal("word", "a", "event-1")).isTrue();
    assertThat(handle.signal("word", "a", "event-1")).isFalse();
    handle.signal("word", large);
    serve(
        FLOW,
        (run, input) ->
            IntStream.range(0, 3)
                .mapToObj(
                    i ->
                        run.scope(i)
                            .signal("next", "word", String.class, Duration.ofHours(1))
                            .orElse("-"))
                .collect(Collectors.joining()));
    awaitSuspended(handle, "word");
    assertThatThrownBy(() -> handle.result(Duration.ofMillis(10)))
        .isInstanceOf(TimeoutException.class);
    caxton.advance(Duration.ofHours(1));
    assertThat(handle.result(PATIENCE)).isEqualTo("a" + large + "-");
    assertThatThrownBy(() -> handle.signal("word", "late")).isInstanceOf(DefiniteFailure.class);
    assertThatThrownBy(() -> FLOW.handle(client, "typo").result())
        .isInstanceOf(DefiniteFailure.class);
  }

  @Test
  void shouldRecoverFromAMalformedSignalByForking() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) ->
                run.effect("pay", String.class, call -> note("paid "))
                    + run.signal("wait", "count", Integer.class));
    handle.signal("count", "many");
    assertFailsOnce(handle, "InvalidSignal", "'wait'", "fork");
    RunHandle<String> fork = handle.fork("wait");
    fork.signal("count", 3);
    assertThat(fork.result(PATIENCE)).isEqualTo("paid 3");
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldNotWaitForAHangingStepAfterItsRaceHasFailed() {
    assertFailsOnce(
        start(
            (run, input) ->
                run.any(
                        "race",
                        run.startStep("slow", String.class, gate::get),
                        run.startStep("bad", UUID.class, () -> run.uuid("bad-key".repeat(20))))
                    .key()),
        "bad-key");
  }

  @Test
  void shouldIgnoreCatchAndFinallyAroundAWait() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.say("waiting ");
              try {
                run.signal("first", "first", Void.class);
              } catch (Exception e) {
                note("caught");
              } finally {
                run.say("released");
                run.step("release", () -> note("release"));
              }
              try {
                return run.step(
                    "outer", String.class, () -> run.signal("second", "second", String.class));
              } catch (Throwable everything) {
                return "swallowed";
              }
            });
    awaitSuspended(handle, "first");
    assertThat(calls).isEmpty();
    handle.signal("first");
    awaitSuspended(handle, "second");
    handle.signal("second", "real");
    assertThat(handle.result(PATIENCE)).isEqualTo("real");
    assertThat(calls).containsExactly("release");
    StringBuilder output = new StringBuilder();
    handle.follow(output::append).join();
    assertThat(output).hasToString("waiting released");
  }

  @Test
  void shouldAskAgainWhenTheApprovedCallChanges() throws Exception {
    AtomicInteger cents = new AtomicInteger(900);
    RunHandle<String> handle =
        start((run, input) -> "approved " + run.approve("pay", "Pay?", cents.get()));
    awaitSuspended(handle, "pay");
    assertThatThrownBy(() -> handle.answer("pya", "yes", "ops"))
        .hasMessageContaining("has not asked 'pya'");
    cents.set(90_000);
    handle.answer("pay", "yes", "ops");
    soon()
        .until(
            () -> handle.awaitQuestion("pay", PATIENCE), asked -> asked.permits().equals("90000"))
        .answer("no", "ops");
    assertThat(handle.result(PATIENCE)).isEqualTo("approved false");
  }

  @Test
  void shouldKeepTheWinnerOfARaceAgainstAHangingStep() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> slow = run.startStep("slow", String.class, gate::join);
              String winner =
                  run.any("race", slow, run.startSleep("limit", Duration.ofMillis(50))).key();
              run.signal("go", "go", Void.class);
              return winner + " " + slow.get();
            });
    awaitSuspended(handle, "go");
    gate.complete("late");
    handle.signal("go");
    assertThat(handle.result(PATIENCE)).isEqualTo("limit late");
  }

  @Test
  void shouldRecordALoserThatHasReturnedAlthoughTheHandlerFails() throws Exception {
    CompletableFuture<Thread> returning = new CompletableFuture<>();
    AtomicInteger passes = new AtomicInteger();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> loser =
                  run.startStep(
                      "loser",
                      String.class,
                      () -> {
                        String found = note(gate.join());
                        run.startSleep("later", Duration.ofHours(1));
                        returning.complete(Thread.currentThread());
                        return found;
                      });
              run.any("race", loser, run.startSleep("limit", Duration.ofMillis(50)));
              gate.complete("found");
              if (passes.incrementAndGet() > 1) {
                return loser.get();
              }
              // The step's thread waits for the write of its sleep, which takes only a moment.
              Thread step = returning.join();
              while (List.of(Thread.State.RUNNABLE, Thread.State.BLOCKED)
                  .contains(step.getState())) {
                Thread.onSpinWait();
              }
              throw new IllegalStateException("flaky");
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("found");
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldStopALoserWhoseTryReturnedAfterItsTimeout() throws Exception {
    StepPolicy policy = StepPolicy.tries(2, Duration.ofHours(1)).timeout(Duration.ofSeconds(1));
    CompletableFuture<Thread> late = new CompletableFuture<>();
    Callable<String> search =
        () -> {
          try {
            return gate.get();
          } catch (InterruptedException timedOut) {
            late.complete(Thread.currentThread());
            return "late";
          }
        };
    // A step, unlike a sleep, keeps the handler in memory while the loser's code returns.
    Callable<Boolean> outlast = () -> late.get().join(PATIENCE);
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> loser = run.startStep("loser", String.class, policy, search);
              run.any("race", loser, run.startStep("winner", Boolean.class, outlast));
              return "done";
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("done");
  }

  @Test
  void shouldLetALocalCallWinAndCancelTheLosers() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> slow = run.startStep("slow", String.class, gate::get);
              Pending<String> winner =
                  run.any(
                      "race",
                      List.of(
                          slow,
                          run.startSignal("lost", "go", String.class),
                          run.startEffect("fast", String.class, call -> note("fast"))));
              slow.cancel();
              String signal = run.signal("go", "go", String.class);
              assertThatThrownBy(slow::get).isInstanceOf(WaitCancelled.class);
              return winner.get() + signal;
            });
    awaitSuspended(handle, "go");
    handle.signal("go", "!");
    assertThat(handle.result(PATIENCE)).isEqualTo("fast!");
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldReceiveASignalWhileAnEffectRunsAndFinishTheEffectBeforeSuspending() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> effect =
                  run.startEffect("effect", String.class, call -> note("begun") + gate.get());
              gate.complete(run.signal("open", "open", String.class));
              run.startEffect("last", String.class, call -> note("last"));
              run.sleep("day", Duration.ofDays(1));
              return effect.get();
            });
    soon().until(() -> handle.history().size() == 2);
    handle.signal("open", "!");
    awaitSuspended(handle, "day");
    assertThat(calls).containsExactlyInAnyOrder("begun", "last");
    caxton.advance(Duration.ofDays(1));
    assertThat(handle.result(PATIENCE)).isEqualTo("begun!");
  }

  @Test
  void shouldCollectChildrenAndReportTheirFailures() throws Exception {
    serve(
        CHILD,
        (run, input) -> {
          if (input.equals("bad")) {
            throw new FinalFailure("no stock");
          }
          return note(input);
        });
    RunHandle<String> handle =
        start(
            (run, input) -> {
              List<String> results =
                  run.all(
                      "all",
                      List.of(
                          run.start("a", CHILD, "a"),
                          run.startStep("b", String.class, () -> note("b")),
                          run.start("c", CHILD, "c")));
              try {
                return run.call("bad", CHILD, "bad");
              } catch (ChildFailed failed) {
                return results + failed.failure();
              }
            });
    assertThat(handle.result(PATIENCE)).startsWith("[a, b, c]").endsWith("no stock");
    assertThat(calls).hasSize(3);
  }

  @Test
  void shouldInterruptACancelledRunAndStartItsCleanup() throws Exception {
    Workflow<String, String> undo = Workflow.of("undo", String.class, String.class);
    serve(undo, (run, input) -> run.step("undo", String.class, () -> note(input)));
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.start("attached", CHILD, "");
              run.startDetached("detached", CHILD, "");
              run.onCancel("dismissed", undo, "dismissed").dismiss();
              run.onCancel("kept", undo, "cleaned");
              return run.step(
                  "hang",
                  String.class,
                  () -> {
                    try {
                      return note("begun") + gate.get();
                    } finally {
                      note("interrupted");
                    }
                  });
            });
    soon().until(() -> calls.contains("begun"));
    assertThat(handle.cancel()).isTrue();
    assertThatThrownBy(handle::result).isInstanceOf(RunCancelled.class);
    soon()
        .untilAsserted(
            () -> assertThat(calls).containsExactlyInAnyOrder("begun", "interrupted", "cleaned"));
    assertThat(handle.history().subList(0, 2))
        .extracting(child -> CHILD.handle(client, child.childId()).isDone())
        .containsExactly(true, false);
    assertThat(handle.cancel()).isFalse();
  }
}
