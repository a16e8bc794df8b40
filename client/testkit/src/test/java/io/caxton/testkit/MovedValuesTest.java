package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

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

  @Test
  @Tag("long")
  void shouldNotBuyAgainWhenAFutureTimedOutOnlyInTheFirstPass() throws Exception {
    start(
            (run, input) -> {
              var quote =
                  CompletableFuture.supplyAsync(
                          () -> run.step("quote", String.class, () -> after(4)),
                          Thread::startVirtualThread)
                      .completeOnTimeout("none", 1, TimeUnit.SECONDS);
              run.step("other", String.class, () -> after(5));
              String choice = quote.join();
              run.effect("buy-" + choice, String.class, call -> note(choice));
              replayOnce(run);
              return "";
            })
        .result(PATIENCE);
    assertThat(calls).hasSize(1);
  }

  private static String after(int seconds) {
    return new CompletableFuture<String>()
        .completeOnTimeout("quote", seconds, TimeUnit.SECONDS)
        .join();
  }
}
