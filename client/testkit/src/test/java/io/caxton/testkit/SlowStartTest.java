package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads that start slowly in one pass, as in a new JVM, must not change an approved payment. */
@Tag("long")
class SlowStartTest extends WorkflowTestBase {
  private static final long TIMEOUT_MILLIS = 1_500;
  private static final long SLOW_MILLIS = 2_200;

  private final AtomicInteger passes = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(strings = {"task", "future", "fallback", "staggered"})
  void shouldPayWhatWasApprovedAfterASlowReplay(String how) throws Exception {
    RunHandle<String> handle = pay(how, pass -> pass == 2 ? SLOW_MILLIS : 0, "Pay?");
    assertThat(handle.result(PATIENCE)).isEqualTo("[ann, bob]");
    assertThat(calls).containsExactly("[ann, bob]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"task", "staggered"})
  void shouldRejectAnotherQuestionAfterASlowFirstPass(String how) throws Exception {
    RunHandle<String> handle = pay(how, pass -> pass == 1 ? SLOW_MILLIS : 0, "Pay %s?");
    assertThatThrownBy(() -> handle.result(PATIENCE.multipliedBy(2)))
        .isInstanceOf(RunFailed.class)
        .hasMessageContainingAll("question 'approve' another text", "permits");
    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"task, 0", "task, 400", "fallback, 400"})
  void shouldPayNothingIfEveryReplayIsTooSlow(String how, long firstMillis) throws Exception {
    RunHandle<String> handle = pay(how, pass -> pass == 1 ? firstMillis : SLOW_MILLIS, "Pay?");
    assertThatThrownBy(() -> handle.result(PATIENCE.multipliedBy(2)))
        .isInstanceOf(RunFailed.class)
        .hasMessageContaining("a timeout expired in a replay before the recorded 'quote-");
    assertThat(calls).isEmpty();
  }

  @Test
  void shouldPayTheSameIfEveryPassIsTooSlow() throws Exception {
    RunHandle<String> handle = pay("task", pass -> SLOW_MILLIS, "Pay %s?");
    assertThat(handle.result(PATIENCE.multipliedBy(2))).isEqualTo("[late, bob]");
  }

  @Test
  void shouldAcceptARewordedQuestionAfterThreadsThatStartedPromptly() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.step("warm-up", () -> {});
              String quotes = quotes(run, "task", 0);
              run.approve("approve", Ask.of(passes.incrementAndGet() > 1 ? "Please pay" : "Pay"));
              return run.effect("pay", String.class, call -> note(quotes));
            });
    approve(handle);
    assertThat(handle.result(PATIENCE)).isEqualTo("[ann, bob]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"date", "counter"})
  void shouldAcceptAQuestionThatShowsAClock(String clock) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              int pass = passes.incrementAndGet();
              Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(400)); // A late start.
              String quotes = quotes(run, "task", 0);
              String now = clock.equals("date") ? "2027-01-0" + Math.min(pass, 2) : "" + pass;
              run.approve("approve", Ask.of("Pay " + quotes + " as of " + now + "?"));
              return run.effect("pay", String.class, call -> note(quotes));
            });
    approve(handle);
    assertThat(handle.result(PATIENCE)).isEqualTo("[ann, bob]");
  }

  /** Takes the delay of the threads in each pass. */
  private RunHandle<String> pay(String how, IntToLongFunction delay, String text) throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              String quotes = quotes(run, how, delay.applyAsLong(passes.incrementAndGet()));
              run.approve("approve", Ask.of(text.replace("%s", quotes)));
              return run.effect("pay", String.class, call -> note(quotes));
            });
    approve(handle);
    return handle;
  }

  private String quotes(DurableRun run, String how, long delayMillis) throws Exception {
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    List<Future<String>> jobs = new ArrayList<>();
    for (String name : List.of("ann", "bob")) {
      Supplier<String> quote =
          () -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(delayMillis));
            return run.step("quote-" + name, String.class, () -> name);
          };
      // The handler is then still waiting for the second job when the first one begins its step.
      long fallbackMillis = TIMEOUT_MILLIS * (how.equals("staggered") ? jobs.size() + 1 : 1);
      jobs.add(
          switch (how) {
            case "task" -> pool.submit(quote::get);
            case "future" -> CompletableFuture.supplyAsync(quote, pool);
            default ->
                CompletableFuture.supplyAsync(quote, pool)
                    .completeOnTimeout("late", fallbackMillis, TimeUnit.MILLISECONDS);
          });
    }
    List<String> quotes = new ArrayList<>();
    for (Future<String> job : jobs) {
      try {
        boolean isTimed = how.equals("task") || how.equals("future");
        quotes.add(isTimed ? job.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) : job.get());
      } catch (TimeoutException late) {
        quotes.add("late");
      }
    }
    return quotes.toString();
  }
}
