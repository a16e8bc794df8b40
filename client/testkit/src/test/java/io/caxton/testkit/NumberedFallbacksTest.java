package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each item's thread has its own timeout, which chooses between two numbered effects. */
@Tag("long")
class NumberedFallbacksTest extends WorkflowTestBase {
  private static final long TIMEOUT_MILLIS = 1_500;
  private static final Duration SLOW = Duration.ofMillis(2_200);

  private final AtomicInteger passes = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "2, true"})
  void shouldNotPayTheFallbackTooInASlowReplay(int items, boolean isPooled) throws Exception {
    RunHandle<String> handle = buy(items, isPooled, pass -> pass == 2);
    assertThat(handle.result(PATIENCE.multipliedBy(2))).startsWith("[ok-0");
    assertThat(calls).contains("ok-0").hasSize(items);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "2, true"})
  void shouldNotPayTheMainCallTooAfterASlowFirstPass(int items, boolean isPooled) throws Exception {
    RunHandle<String> handle = buy(items, isPooled, pass -> pass == 1);
    try {
      assertThat(handle.result(PATIENCE.multipliedBy(2))).startsWith("[fallback-0");
    } catch (RunFailed rejected) {
      assertThat(rejected).hasMessageContaining("in place of the recorded 'fallback-0'");
    }
    assertThat(calls).contains("fallback-0").hasSize(items);
  }

  @Test
  void shouldNotPayTheFallbackTooIfNoOperationHasFollowedTheThreads() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              boolean isSlow = passes.incrementAndGet() == 2;
              ExecutorService own = closing(Executors.newVirtualThreadPerTaskExecutor());
              Future<String> first = own.submit(() -> buy(run, own, 0, isSlow));
              own.submit(() -> buy(run, own, 1, false)).get();
              String paid = first.get();
              if (passes.get() == 1) {
                throw new IllegalStateException("the first attempt ends here");
              }
              return paid;
            });
    assertThat(handle.result(PATIENCE.multipliedBy(2))).isEqualTo("ok-0");
    assertThat(calls).containsExactly("ok-0", "fallback-1");
  }

  @Test
  void shouldAcceptAnAddedEffectIfNoThreadHasWaited() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.step("warm-up", () -> {});
              boolean isNewCode = passes.incrementAndGet() > 1;
              Callable<String> item =
                  () -> {
                    if (isNewCode) {
                      run.effect("audit-0", String.class, call -> note("audit"));
                    }
                    return run.effect("pay-0", String.class, call -> note("pay"));
                  };
              ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
              pool.submit(item).get(5, TimeUnit.MINUTES);
              return "" + run.approve("approve", Ask.of("Finish?"));
            });
    approve(handle);
    assertThat(handle.result(PATIENCE)).isEqualTo("true");
    assertThat(calls).containsExactly("pay", "audit");
  }

  /** Item 0 is in time unless its pass is slow. The step of any other item takes too long. */
  private RunHandle<String> buy(int items, boolean isPooled, IntPredicate isSlow) throws Exception {
    var shared = (ThreadPoolExecutor) closing(Executors.newFixedThreadPool(4));
    shared.prestartAllCoreThreads();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              boolean isPassSlow = isSlow.test(passes.incrementAndGet());
              ExecutorService own = closing(Executors.newVirtualThreadPerTaskExecutor());
              List<Future<String>> jobs = new ArrayList<>();
              for (int i = 0; i < items; i++) {
                int item = i;
                jobs.add(own.submit(() -> buy(run, isPooled ? shared : own, item, isPassSlow)));
              }
              List<String> paid = new ArrayList<>();
              for (Future<String> job : jobs) {
                paid.add(job.get());
              }
              run.approve("approve", Ask.of("Finish?"));
              return paid.toString();
            });
    approve(handle);
    return handle;
  }

  private void approve(RunHandle<String> handle) throws Exception {
    var question = handle.awaitQuestion("approve", PATIENCE);
    awaitSuspended(handle, "");
    question.answer("yes");
  }

  private String buy(DurableRun run, ExecutorService pool, int item, boolean isSlow)
      throws Exception {
    Future<String> quote =
        pool.submit(
            () -> {
              // The history shows neither of these delays.
              boolean isFirst = passes.get() == 1;
              Thread.sleep(isSlow && !isFirst ? SLOW : Duration.ZERO);
              run.step("quote-" + item, () -> Thread.sleep(item > 0 ? SLOW : Duration.ZERO));
              Thread.sleep(isSlow && isFirst ? SLOW : Duration.ZERO);
              return "";
            });
    try {
      quote.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      return run.effect("ok-" + item, String.class, call -> note("ok-" + item));
    } catch (TimeoutException late) {
      quote.cancel(true);
      return run.effect("fallback-" + item, String.class, call -> note("fallback-" + item));
    }
  }
}
