package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.RunHandle;
import java.util.List;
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
  @Tag("slow")
  void shouldFailInsteadOfPayingTwice() {
    assertThat(ended(pay("abc", "cba").id()).toString()).contains("by its item");
    assertThat(calls).containsExactly("a", "b");
  }
}
