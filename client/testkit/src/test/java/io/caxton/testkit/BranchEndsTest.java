package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operation that new code adds at the end of a thread must not lead to another winner. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class BranchEndsTest extends WorkflowTestBase {
  private static final Duration WAIT = Duration.ofMinutes(4);
  private static final List<String> ADDITIONS = List.of("step", "effect", "sleep", "date", "all");
  private static final List<String> PAYMENTS =
      List.of("named", "unrelated", "single", "logged", "spawned", "nested");

  private static void add(DurableRun run, String addition, String key) {
    switch (addition) {
      case "step" -> run.step(key, () -> {});
      case "effect" -> run.effect(key, String.class, call -> "");
      case "sleep" -> run.sleep(key, Duration.ofMillis(100));
      case "all" -> run.all(key, run.startStep(key + "-member", String.class, () -> ""));
      // The length of this sleep depends on the clock, so other outcomes pass it.
      default -> run.sleepUntil(key, Instant.now().plusMillis(100));
    }
  }

  private static void replayTwice(DurableRun run) {
    if (run.task().attempt() < 3) {
      throw RetryAfter.failure(Duration.ZERO, "replay");
    }
  }

  /** The program's words are the addition, the payment and what happens to the loser. */
  private String race(DurableRun run, String program) throws Exception {
    String[] words = program.split(" ", -1);
    boolean isNew = calls.contains(program + ": ann");
    var isOver = new CompletableFuture<String>();
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      var quotes = new ExecutorCompletionService<String>(pool);
      List<Future<String>> jobs =
          Stream.of("ann", "bob")
              .map(
                  name ->
                      quotes.submit(
                          () -> {
                            boolean isSlow = !isNew && name.equals("bob");
                            run.step(name, String.class, () -> isSlow ? isOver.get() : "");
                            if (isNew && name.equals("ann")) {
                              add(run, words[0], "added");
                            }
                            return name;
                          }))
              .toList();
      String winner = quotes.take().get();
      if (words[2].equals("awaited")) {
        isOver.complete("");
        var unused = quotes.take().get();
      } else if (words[2].equals("cancelled")) {
        jobs.forEach(job -> job.cancel(true));
      }
      Consumer<String> pay =
          key -> run.effect(key, String.class, call -> note(program + ": " + winner));
      if (words[1].equals("logged")) {
        run.step("log", () -> {});
      }
      switch (words[1]) {
        case "unrelated" -> pay.accept(winner.equals("ann") ? "ship" : "refund");
        case "single" -> pay.accept("pay");
        case "spawned" -> pool.submit(() -> pay.accept("pay-" + winner)).get();
        case "nested" -> run.step("buy-" + winner, () -> pay.accept("pay"));
        default -> pay.accept("pay-" + winner);
      }
      isOver.complete("");
      for (Future<String> job : words[2].equals("running") ? jobs : List.<Future<String>>of()) {
        var unused = job.get();
      }
      return winner;
    }
  }

  private String buy(DurableRun run, String program) throws Exception {
    String winner = race(run, program);
    replayTwice(run);
    return winner;
  }

  @Test
  void shouldKeepThePayeeAfterASleepAtTheEndOfTheWinner() throws Exception {
    serve(FLOW, this::buy);
    assertThat(FLOW.submit(client, "sleep named awaited").result(WAIT)).isEqualTo("ann");
    assertThat(calls).containsExactly("sleep named awaited: ann");
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"awaited", "running", "cancelled"})
  void shouldKeepTheWinnerOrFail(String loser) throws Exception {
    serve(FLOW, this::buy);
    Map<String, RunHandle<String>> runs = new LinkedHashMap<>();
    for (String addition : ADDITIONS) {
      for (String payment : PAYMENTS) {
        String program = String.join(" ", addition, payment, loser);
        runs.put(program + ": ann", FLOW.submit(client, program));
      }
    }
    for (var each : runs.entrySet()) {
      try {
        assertThat(each.getValue().result(WAIT)).as(each.getKey()).isEqualTo("ann");
      } catch (RunFailed rejected) {
        assertThat(rejected).hasMessageContaining("in place of the recorded");
        assertThat(loser).as(each.getKey()).isNotEqualTo("awaited");
      }
    }
    assertThat(calls).containsExactlyInAnyOrderElementsOf(runs.keySet());
  }

  @Tag("long")
  @Test
  void shouldNotPayAFallbackBecauseOfAnAddition() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              var job =
                  Executors.newVirtualThreadPerTaskExecutor()
                      .submit(
                          () -> {
                            run.step("price", () -> {});
                            if (!calls.isEmpty()) {
                              run.sleep("added", Duration.ofSeconds(3));
                            }
                            return "ship-order";
                          });
              String key = within(job, "refund-payment");
              run.effect(key, String.class, call -> note(key));
              replayOnce(run);
              return key;
            });
    try {
      assertThat(handle.result(WAIT)).isEqualTo("ship-order");
    } catch (RunFailed rejected) {
      assertThat(rejected).hasMessageContaining("in place of the recorded");
    }
    assertThat(calls).containsExactly("ship-order");
  }

  @Test
  void shouldNotTakeAWaitBehindALimiterForAnAddition() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              var permits = new Semaphore(run.task().attempt() - 1);
              var hasLoggedIn = new CompletableFuture<String>();
              var winner = new CompletableFuture<String>();
              Consumer<String> finish =
                  name -> {
                    if (winner.complete(name)) {
                      run.effect("pay-" + name, String.class, call -> note(name));
                    }
                  };
              try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<String> ann =
                    pool.submit(
                        () -> {
                          hasLoggedIn.complete(run.step("login-ann", String.class, () -> ""));
                          permits.acquire();
                          add(run, "date", "cool");
                          finish.accept("ann");
                          return "";
                        });
                pool.submit(
                        () ->
                            finish.accept(
                                run.step(
                                    "login-bob", String.class, () -> hasLoggedIn.get() + "bob")))
                    .get();
                if (run.task().attempt() == 1) {
                  ann.cancel(true);
                }
              }
              replayOnce(run);
              return run.effect("close", String.class, call -> "");
            });
    handle.result(WAIT);
    assertThat(calls).containsExactly("bob");
  }

  private static String within(Future<String> job, String fallback) throws Exception {
    try {
      return job.get(2, TimeUnit.SECONDS);
    } catch (TimeoutException late) {
      return fallback;
    }
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"single", "named"})
  void shouldKeepTheWinnerOfEachRound(String payment) throws Exception {
    List<String> programs =
        Stream.of(0, 1, 2, 3, 4).map(n -> "step " + payment + " awaited " + n).toList();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              StringBuilder winners = new StringBuilder();
              for (int n = 0; n < programs.size(); n++) {
                winners.append(race(run.scope(n), programs.get(n)));
              }
              replayTwice(run);
              return winners.toString();
            });
    assertThat(handle.result(WAIT)).isEqualTo("ann".repeat(programs.size()));
    assertThat(calls).hasSameSizeAs(programs);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"step", "effect", "sleep", "date", "all"})
  void shouldLetABatchGainAnEndAndAnEffect(String addition) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              boolean isNew = run.task().attempt() > 1;
              try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                for (String n : List.of("0", "1", "2")) {
                  pool.execute(
                      () -> {
                        run.step("price-" + n, () -> {});
                        if (isNew) {
                          add(run, addition, "added-" + n);
                        }
                      });
                }
              }
              Stream.of("notify", "pay", "ship")
                  .skip(isNew ? 0 : 1)
                  .forEach(key -> run.effect(key, String.class, call -> note(key)));
              replayTwice(run);
              return "";
            });
    handle.result(WAIT);
    assertThat(calls).containsExactly("pay", "ship", "notify");
  }
}
