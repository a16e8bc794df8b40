package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.WorkflowHandler;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A thread's step that has lost a race leaves no entry, and RunReplay must not take it for new. */
class RunReplayRaceTest extends WorkflowTestBase {
  private final CountDownLatch loserBegan = new CountDownLatch(1);
  private final CountDownLatch testEnded = new CountDownLatch(1);

  @AfterEach
  void releaseTheLoser() {
    testEnded.countDown();
  }

  private String quote(DurableRun run, String name, List<String> steps) {
    steps.forEach(step -> run.step(step + "-" + name, String.class, () -> note(step)));
    return run.step(
        "price-" + name,
        String.class,
        () -> {
          if (name.equals("bob")) {
            loserBegan.countDown();
            testEnded.await();
          }
          loserBegan.await();
          return note(name);
        });
  }

  private static String race(String kind, Supplier<String> one, Supplier<String> other)
      throws Exception {
    ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor();
    if (kind.equals("invokeAny")) {
      try (pool) {
        return pool.invokeAny(List.<Callable<String>>of(one::get, other::get));
      }
    }
    if (kind.equals("cancel")) {
      var quotes = new ExecutorCompletionService<String>(pool);
      var futures = List.of(quotes.submit(one::get), quotes.submit(other::get));
      String winner = quotes.take().get();
      futures.forEach(future -> future.cancel(true));
      return winner;
    }
    return CompletableFuture.supplyAsync(one, pool)
        .applyToEither(CompletableFuture.supplyAsync(other, pool), winner -> winner)
        .get();
  }

  private WorkflowHandler<String, String> buy(String kind, List<String> steps) {
    return (run, input) -> {
      String winner = race(kind, () -> quote(run, "bob", steps), () -> quote(run, "ann", steps));
      run.approve("approve", "Buy?", winner);
      return run.effect("pay-" + winner, String.class, call -> note("paid"));
    };
  }

  private RunReplay exported(RunHandle<String> handle) {
    calls.clear();
    return RunReplay.ofJson(caxton.export(handle.id())).input(bytes("\"input\"").toByteArray());
  }

  private void checkUnchanged(String kind, List<String> steps) throws Exception {
    RunHandle<String> handle = start(buy(kind, steps));
    var unchanged = new ReplayReport(handle.id(), List.of(), List.of());
    var question = handle.awaitQuestion("approve", PATIENCE);
    assertThat(exported(handle).against(FLOW, buy(kind, steps))).isEqualTo(unchanged);
    question.answer("yes");
    handle.result(PATIENCE);
    assertThat(exported(handle).against(FLOW, buy(kind, steps))).isEqualTo(unchanged);
    assertThat(calls).isEmpty();
  }

  @Test
  void shouldAcceptAnInterruptedLoser() throws Exception {
    checkUnchanged("invokeAny", List.of());
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"cancel", "leave"})
  void shouldAcceptALosersOnlyStep(String kind) throws Exception {
    checkUnchanged(kind, List.of());
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"invokeAny", "cancel", "leave"})
  void shouldAcceptALosersLastStep(String kind) throws Exception {
    checkUnchanged(kind, List.of("login"));
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shouldReportANewStepOfAJoinedThreadAndLaterChanges(int place) {
    RunHandle<String> handle = start(joined(List.of("first"), "pay"));
    result(handle.id());
    var keys = place == 0 ? List.of("new", "first") : List.of("first", "new");
    assertThat(exported(handle).against(FLOW, joined(keys, "charge")).differences())
        .extracting(each -> each.kind() + " " + each.key())
        .containsExactly("ADDED new", "RENAMED charge");
  }

  private WorkflowHandler<String, String> joined(List<String> keys, String payment) {
    return (run, input) -> {
      try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
        pool.execute(() -> keys.forEach(key -> run.step(key, String.class, () -> note(key))));
      }
      return run.effect(payment, String.class, call -> note("paid"));
    };
  }
}
