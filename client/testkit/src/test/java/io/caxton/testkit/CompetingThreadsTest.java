package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Threads can get a lock in another order in a replay. */
@Tag("long")
class CompetingThreadsTest extends WorkflowTestBase {
  /** Each pass admits people in the next of the given orders, or else in the last. */
  private RunHandle<String> pay(boolean joined, String... orders) {
    AtomicInteger passes = new AtomicInteger();
    return start(
        (run, input) -> {
          String order = orders[Math.min(passes.getAndIncrement(), orders.length - 1)];
          try (ExecutorService pool = Executors.newSingleThreadExecutor()) {
            for (String person : order.chars().mapToObj(Character::toString).toList()) {
              pool.submit(() -> run.effect("pay-" + person, String.class, call -> note(person)))
                  .get();
            }
          }
          if (joined) {
            run.uuid("receipt");
          }
          replayOnce(run);
          if (!joined && orders.length > 2 && passes.get() == 2) {
            throw RetryAfter.release(Duration.ofMillis(1), "again");
          }
          return order;
        });
  }

  @Test
  void shouldReplayAgainWithAnotherWinner() throws Exception {
    pay(true, "a", "b", "a").result(PATIENCE);
    assertThat(calls).containsExactly("a");
  }

  @Test
  void shouldLetAThreadGetItsPermitEarly() throws Exception {
    pay(false, "a", "ba").result(PATIENCE);
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  void shouldReportAWinnerThatWasPresumedEarly() {
    assertThat(ended(pay(false, "a", "b").id()).toString()).contains("both calls were made");
  }

  @Test
  void shouldStillReportBothWinnersAfterAFurtherReplay() {
    assertThat(ended(pay(false, "a", "b", "a").id()).toString()).contains("both calls were made");
  }

  @Test
  void shouldReplayAgainInsteadOfDroppingAResult() throws Exception {
    assertThat(pay(true, "ab", "b", "ab").result(PATIENCE)).isEqualTo("ab");
    assertThat(calls).containsExactly("a", "b");
  }
}
