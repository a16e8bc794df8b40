package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A limiter that holds up the winner of a race in a replay must not cause a second payment. */
@Tag("long")
class PassedBranchesTest extends WorkflowTestBase {
  @ParameterizedTest
  @ValueSource(strings = {"overlapping", "later", "unfinished"})
  void shouldKeepThePayeeOfARace(String loser) throws Exception {
    var passes = new AtomicInteger();
    var settled = new CompletableFuture<String>();
    var handle =
        start(
            (run, input) -> {
              int pass = passes.incrementAndGet();
              boolean unfinished = pass == 1 && loser.equals("unfinished");
              ExecutorService pool = Executors.newFixedThreadPool(2);
              try {
                var race = new ExecutorCompletionService<String>(pool);
                var branches =
                    List.of(
                        race.submit(
                            () -> {
                              blockIf(pass == 2);
                              return run.step("ann", String.class, () -> "ann");
                            }),
                        race.submit(
                            () -> {
                              blockIf(unfinished);
                              if (loser.equals("later")) {
                                settled.get();
                              }
                              return run.step("bob", String.class, settled::get);
                            }));
                String winner = race.take().get();
                run.effect("pay-" + winner, String.class, call -> note(winner));
                settled.complete("bob");
                if (!unfinished) {
                  branches.getLast().get();
                }
                replayOnce(run);
                return winner;
              } finally {
                pool.shutdownNow();
              }
            });
    Duration patience = Duration.ofMinutes(2);
    if (loser.equals("unfinished")) {
      assertThatThrownBy(() -> handle.result(patience))
          .hasMessageContaining("'pay-bob' in place of the recorded 'pay-ann'");
    } else {
      assertThat(handle.result(patience)).isEqualTo("ann");
    }
    assertThat(calls).containsExactly("ann");
  }

  private static void blockIf(boolean blocked) throws Exception {
    if (blocked) {
      new CompletableFuture<Void>().get();
    }
  }
}
