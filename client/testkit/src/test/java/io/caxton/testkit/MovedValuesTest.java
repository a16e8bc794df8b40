package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.durable.RunHandle;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MovedValuesTest extends WorkflowTestBase {
  /** The first pass pays two people. Each replay takes the next order, or else the last. */
  private RunHandle<String> pay(String... orders) {
    AtomicInteger passes = new AtomicInteger();
    return start(
        (run, input) -> {
          String order = orders[Math.min(passes.getAndIncrement(), orders.length - 1)];
          for (int i : List.of(0, 1, 2)) {
            if (i == 2) {
              replayOnce(run);
            }
            String person = order.substring(i, i + 1);
            run.effect("pay" + i, String.class, call -> note(person) + i);
          }
          return "";
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"bac", "cba"})
  void shouldReplayAgainWhenItemsMove(String moved) throws Exception {
    pay("abc", moved, "abc").result(PATIENCE);
    assertThat(calls).containsExactly("a", "b", "c");
  }

  @Test
  void shouldNotStartAChildAgainUnderAnotherKey() throws Exception {
    AtomicInteger passes = new AtomicInteger();
    serve(CHILD, (run, person) -> note(person));
    start(
            (run, input) -> {
              String order = passes.incrementAndGet() == 2 ? "ba" : "ab";
              run.call("pay0", CHILD, order.substring(0, 1));
              return run.call("pay1", CHILD, order.substring(1));
            })
        .result(PATIENCE);
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  void shouldRecognizeAnOldRunInsideAnUnfinishedStep() throws Exception {
    start(
            (run, input) -> {
              if (run.task().attempt() > 1 && run.version("v", 1) > 0) {
                return note("new");
              }
              run.step(
                  "tool",
                  () -> {
                    if (calls.isEmpty()) {
                      run.effect("pay", String.class, call -> note("old"));
                    }
                    replayOnce(run);
                  });
              return note(
                  "version " + run.version("later", 1) + " in attempt " + run.task().attempt());
            })
        .result(PATIENCE);
    assertThat(calls).containsExactly("old", "version 1 in attempt 2");
  }

  @Test
  void shouldAcceptValuesThatOnlyDiffer() throws Exception {
    pay("abc", "xyz").result(PATIENCE);
    assertThat(calls).containsExactly("a", "b", "z");
  }

  @Test
  @Tag("long")
  void shouldFailInsteadOfPayingTwice() {
    assertThat(ended(pay("abc", "cba").id()).toString()).contains("by its item");
    assertThat(calls).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void shouldKeepTheChoiceOfAFutureThatTimedOut(boolean oneKey) throws Exception {
    String result =
        start(
                (run, input) -> {
                  var quote =
                      CompletableFuture.supplyAsync(
                              () -> run.step("quote", String.class, () -> after(4)),
                              Thread::startVirtualThread)
                          .completeOnTimeout("none", 1, TimeUnit.SECONDS);
                  run.step("other", String.class, () -> after(5));
                  String choice = quote.join();
                  CompletableFuture.runAsync(
                          () ->
                              run.effect(
                                  oneKey ? "buy" : "buy-" + choice,
                                  String.class,
                                  call -> note(choice)),
                          Thread::startVirtualThread)
                      .join();
                  replayOnce(run);
                  return choice;
                })
            .result(PATIENCE);
    assertThat(calls).containsExactly(result);
  }

  @Test
  @Tag("long")
  void shouldNotBuyAgainWhenThreadsPassALimiterInAnotherOrder() {
    AtomicInteger passes = new AtomicInteger();
    var handle =
        start(
            (run, input) -> {
              boolean replay = passes.incrementAndGet() > 1;
              var begun = new CompletableFuture<String>();
              var seen = new CompletableFuture<String>();
              var permit = replay ? seen : CompletableFuture.completedFuture("");
              var second =
                  CompletableFuture.supplyAsync(
                      () ->
                          run.step(
                              permit.join() + (replay ? "a" : "b"),
                              String.class,
                              () -> {
                                begun.complete("");
                                return seen.join();
                              }),
                      Thread::startVirtualThread);
              String first = replay ? "b" : "a";
              seen.complete(run.step(first, String.class, begun::join));
              second.join();
              run.effect("buy-" + first, String.class, call -> note(first));
              replayOnce(run);
              return "";
            });
    assertThatThrownBy(() -> handle.result(PATIENCE.multipliedBy(4)))
        .hasMessageContaining("in place of the recorded 'buy-a'");
    assertThat(calls).containsExactly("a");
  }

  @Test
  @Tag("long")
  void shouldKeepTheWinnerWhenItsBranchGetsAVersionMarker() throws Exception {
    AtomicInteger passes = new AtomicInteger();
    start(
            (run, input) -> {
              boolean changed = passes.incrementAndGet() > 1;
              var first = new CompletableFuture<String>();
              var branch =
                  CompletableFuture.runAsync(
                      () -> {
                        run.step("a", () -> {});
                        first.complete(changed && run.version("v", 1) > 0 ? "new" : "a");
                      },
                      Thread::startVirtualThread);
              run.step("b", String.class, first::join);
              first.complete("b");
              branch.join();
              run.effect("pay-" + first.join(), String.class, call -> note(first.join()));
              replayOnce(run);
              return "";
            })
        .result(PATIENCE);
    assertThat(calls).containsExactly("a");
  }

  private static String after(int seconds) {
    return new CompletableFuture<String>()
        .completeOnTimeout("quote", seconds, TimeUnit.SECONDS)
        .join();
  }
}
