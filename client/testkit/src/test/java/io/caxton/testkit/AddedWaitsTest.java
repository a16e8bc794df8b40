package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A wait that new code adds before a step of a race's winner must not lead to another winner. */
class AddedWaitsTest extends WorkflowTestBase {
  private static void delay(DurableRun run, String wait, String key) {
    switch (wait) {
      case "" -> {}
      case "step" -> run.step(key, () -> {});
      case "value" -> run.now(key);
      case "sleep" -> run.sleep(key, Duration.ofMillis(500));
      case "sleeps" -> List.of("a", "b").forEach(n -> run.sleep(key + n, Duration.ofMillis(100)));
      case "all" -> run.all(key, run.startStep(key + "-member", String.class, () -> ""));
      // The length of this sleep depends on the clock, so other outcomes pass it.
      default -> run.sleepUntil(key, Instant.now().plusMillis(500));
    }
  }

  /** {@code wait} names what Ann gains, and after a plus sign what Bob gains. */
  private String buy(DurableRun run, String wait, String place)
      throws InterruptedException, ExecutionException {
    boolean isNew = !calls.isEmpty();
    var hasPaid = new CompletableFuture<String>();
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      var quotes = new ExecutorCompletionService<String>(pool);
      for (String name : List.of("ann", "bob")) {
        var unused =
            quotes.submit(
                () -> {
                  for (String key : List.of("login", "price")) {
                    if (isNew && key.equals(place)) {
                      delay(
                          run,
                          (wait + "+").split("\\+", -1)[name.equals("ann") ? 0 : 1],
                          "added-" + name);
                    }
                    boolean isSlow = !isNew && name.equals("bob") && key.equals("price");
                    run.step(key + "-" + name, String.class, () -> isSlow ? hasPaid.get() : "");
                  }
                  return name;
                });
      }
      String winner = quotes.take().get();
      hasPaid.complete(run.effect("pay-" + winner, String.class, call -> note(winner)));
      return winner;
    }
  }

  private String race(String wait, String place) throws Exception {
    var passes = new AtomicInteger();
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          String winner = buy(run, wait, place);
          if (passes.incrementAndGet() < 3) {
            throw RetryAfter.failure(Duration.ZERO, "replay");
          }
          return winner;
        };
    return start(handler).result(Duration.ofMinutes(3));
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"sleep,login", "sleep,price", "sleeps,price", "all,login", "all,price"})
  void shouldKeepTheWinnerAfterAShortWait(String wait, String place) throws Exception {
    assertThat(race(wait, place)).isEqualTo("ann");
    assertThat(calls).containsExactly("ann");
  }

  @Tag("long")
  @Timeout(value = 4, unit = TimeUnit.MINUTES)
  @Test
  void shouldRejectAnotherWinner() {
    assertThatThrownBy(() -> race("date", "price"))
        .hasMessageContaining("in place of the recorded");
    assertThat(calls).containsExactly("ann");
  }

  @Tag("long")
  @Timeout(value = 4, unit = TimeUnit.MINUTES)
  @ParameterizedTest
  @ValueSource(strings = {"step+sleep", "sleep+step", "date+step", "date+sleep"})
  void shouldPayOneWinnerAfterAdditionsToBothBranches(String waits) throws Exception {
    try {
      assertThat(race(waits, "price")).isEqualTo("ann");
    } catch (RunFailed rejected) {
      assertThat(rejected).hasMessageContaining("in place of the recorded");
    }
    assertThat(calls).containsExactly("ann");
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"step", "value"})
  void shouldNotWaitAgainForRecordedAdditions(String check) throws Exception {
    var passes = new AtomicInteger();
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          boolean isNew = passes.incrementAndGet() > 1;
          try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String name : List.of("ann", "bob", "eve")) {
              pool.execute(
                  () -> {
                    run.step("price-" + name, () -> {});
                    delay(run, isNew ? "sleep" : "", "nap-" + name);
                    delay(run, isNew ? check : "", "check-" + name);
                    run.effect("pay-" + name, String.class, call -> note(name));
                  });
            }
          }
          replayOnce(run);
          return "";
        };
    RunHandle<String> handle = start(handler);
    handle.result(Duration.ofMinutes(3));
    assertThat(calls).containsExactlyInAnyOrder("ann", "bob", "eve");
    // A replay that waits for a missing entry takes at least five seconds.
    RunReplay.ofJson(caxton.export(handle.id()))
        .input(bytes("\"input\"").toByteArray())
        .timeout(Duration.ofSeconds(5))
        .against(FLOW, handler)
        .assertCompatible();
  }

  /** The plain sleeps stand for unrecorded work, during which the new deadline ends. */
  @Tag("long")
  @Test
  void shouldKeepTheWinnerIfANewWaitFollowedANewDeadline() throws Exception {
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          int attempt = run.task().attempt();
          try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            var race = new ExecutorCompletionService<String>(pool);
            var unused =
                race.submit(
                    () -> {
                      Thread.sleep(attempt == 2 ? 2000 : 0);
                      return run.step("book", String.class, () -> "confirm");
                    });
            if (attempt > 1) {
              unused = race.submit(() -> delay(run, "sleep", "deadline"), "cancel");
              unused =
                  pool.submit(
                      () -> {
                        Thread.sleep(1200);
                        delay(run, "sleep", "reminder");
                        return "";
                      });
            }
            String winner = race.take().get();
            run.effect(winner, String.class, call -> note(winner));
          }
          if (attempt < 3) {
            throw RetryAfter.failure(Duration.ZERO, "replay");
          }
          return "";
        };
    start(handler).result(Duration.ofMinutes(3));
    assertThat(calls).containsExactly("confirm");
  }

  @Test
  void shouldNotReplayAgainForAWaitBeforeTheThreads() throws Exception {
    var passes = new AtomicInteger();
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          if (passes.incrementAndGet() > 1) {
            run.sleepUntil("added", Instant.ofEpochMilli(1));
          }
          String winner = buy(run, "", "");
          if (passes.get() == 1) {
            throw RetryAfter.failure(Duration.ZERO, "replay");
          }
          return winner;
        };
    assertThat(start(handler).result(PATIENCE)).isEqualTo("ann");
    assertThat(passes).hasValueLessThanOrEqualTo(3);
  }
}
