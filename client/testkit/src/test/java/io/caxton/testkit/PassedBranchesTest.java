package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A limiter that holds up the winner of a race in a replay must not cause a second payment. */
@Tag("long")
class PassedBranchesTest extends WorkflowTestBase {
  @ParameterizedTest
  @CsvSource({
    "overlapping,false,false",
    "overlapping,false,true",
    "overlapping,true,false",
    "overlapping,true,true",
    "later,false,false",
    "later,false,true",
    "later,true,false",
    "later,true,true",
    "unfinished,false,false",
    "unfinished,false,true",
    "unfinished,true,false",
    "unfinished,true,true"
  })
  void shouldKeepThePayeeOfARace(String loser, boolean fixedKey, boolean nested) throws Exception {
    var passes = new AtomicInteger();
    var settled = new CompletableFuture<String>();
    WorkflowHandler<String, String> purchase =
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
            run.effect(fixedKey ? "pay" : "pay-" + winner, String.class, call -> note(winner));
            settled.complete("bob");
            if (!unfinished) {
              branches.getLast().get();
            }
            return winner;
          } finally {
            pool.shutdownNow();
          }
        };
    ExecutorService outer = closing(Executors.newVirtualThreadPerTaskExecutor());
    var handle =
        start(
            (run, input) -> {
              String winner =
                  nested
                      ? outer.submit(() -> purchase.handle(run, input)).get()
                      : purchase.handle(run, input);
              replayOnce(run);
              return winner;
            });
    assertThat(handle.result(Duration.ofMinutes(2))).isEqualTo("ann");
    assertThat(calls).containsExactly("ann");
  }

  private static void blockIf(boolean blocked) throws Exception {
    if (blocked) {
      new CompletableFuture<Void>().get();
    }
  }
}
