package io.caxton.testkit;

import static com.google.common.util.concurrent.Uninterruptibles.awaitUninterruptibly;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An item's thread has its own timeout, which chooses between two calls. */
class TimedAlternativesTest extends WorkflowTestBase {
  enum Job {
    OWN_THREAD,
    SHARED_POOL,
    COMMON_POOL
  }

  enum Call {
    EFFECT,
    IN_STEP,
    IN_UNFINISHED_STEP
  }

  private static final Duration LATE = Duration.ofMillis(400);

  private final AtomicInteger passes = new AtomicInteger();

  @Test
  void shouldNotPayTheFallbackTooInASlowReplay() throws Exception {
    assertPaysOnce(2, Job.OWN_THREAD, Call.IN_STEP, "-0");
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "1, OWN_THREAD, EFFECT, -0",
    "2, OWN_THREAD, EFFECT, -0",
    "1, SHARED_POOL, EFFECT, -0",
    "1, COMMON_POOL, EFFECT, -0",
    "2, COMMON_POOL, EFFECT, -0",
    "1, SHARED_POOL, EFFECT, -ann",
    "2, SHARED_POOL, EFFECT, ''",
    "1, SHARED_POOL, IN_STEP, -0",
    "2, SHARED_POOL, EFFECT, -0",
    "2, COMMON_POOL, IN_UNFINISHED_STEP, -0"
  })
  void shouldPayForOnlyOneChoice(int slowPass, Job job, Call call, String item) throws Exception {
    assertPaysOnce(slowPass, job, call, item);
  }

  @Tag("long")
  @Test
  void shouldAcceptAnAddedEffectIfNoThreadHasWaited() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Thread.sleep(LATE);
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

  @Tag("long")
  @Test
  void shouldResumeAnItemWithoutTheEffectThatFollowedItsFailure() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              boolean isDown = passes.incrementAndGet() == 1;
              return shipLate(
                  run,
                  () -> {
                    try {
                      run.step("check-7", () -> check(isDown));
                    } catch (RuntimeException failure) {
                      run.effect("alert-7", String.class, call -> note("alert"));
                      throw failure;
                    }
                  });
            });
    assertFailsOnce(handle, "down");
    handle.resume("check-7");
    assertThat(handle.result(PATIENCE)).isEqualTo("ship");
    assertThat(calls).containsExactly("alert", "ship");
  }

  @Tag("long")
  @Test
  void shouldNotExpectAnEffectThatAFinishedStepMadeOnASharedPool() throws Exception {
    ExecutorService shared = sharedPool();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Callable<String> reserve =
                  () -> run.effect("reserve-7", String.class, call -> note("reserve"));
              run.step("prepare", String.class, () -> shared.submit(reserve).get());
              replayOnce(run);
              return shipLate(run, () -> {});
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("ship");
    assertThat(calls).containsExactly("reserve", "ship");
  }

  @Tag("long")
  @Test
  void shouldNotTakeTheItemsOfABatchForAlternativesIfTheirKeysEndAlike() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              int first = passes.incrementAndGet() == 1 ? 0 : 1;
              // One item after another, as a limiter admits them in each pass.
              for (int item : List.of(first, 1 - first)) {
                late(
                    () -> {
                      run.effect("pay-" + item + "-2027", String.class, call -> note("pay"));
                      return run.effect(
                          "mail-" + item + "-2027", String.class, call -> note("mail"));
                    });
                replayOnce(run);
              }
              return "done";
            });
    assertThat(handle.result(PATIENCE.multipliedBy(2))).isEqualTo("done");
    assertThat(calls).containsExactly("pay", "mail", "pay", "mail");
  }

  private static void check(boolean isDown) {
    if (isDown) {
      throw new FinalFailure("down");
    }
  }

  private String shipLate(DurableRun run, Runnable preparation) throws Exception {
    return late(
        () -> {
          preparation.run();
          Thread.sleep(LATE);
          return run.effect("ship-7", String.class, call -> note("ship"));
        });
  }

  /** Runs code on a thread whose delay could be that of a timeout. */
  private String late(Callable<String> code) throws Exception {
    return closing(Executors.newVirtualThreadPerTaskExecutor())
        .submit(
            () -> {
              Thread.sleep(LATE);
              return code.call();
            })
        .get(5, TimeUnit.MINUTES);
  }

  private ExecutorService sharedPool() {
    var pool = (ThreadPoolExecutor) closing(Executors.newFixedThreadPool(2));
    pool.prestartAllCoreThreads();
    return pool;
  }

  /** The first attempt ends before any operation has followed the thread, as in a crash. */
  private void assertPaysOnce(int slowPass, Job job, Call call, String item) throws Exception {
    ExecutorService shared = sharedPool();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              int pass = passes.incrementAndGet();
              ExecutorService own = closing(Executors.newVirtualThreadPerTaskExecutor());
              CountDownLatch gaveUp = new CountDownLatch(pass == slowPass ? 1 : 0);
              Supplier<String> quote = () -> quote(run, item, pass, gaveUp);
              Callable<String> buy =
                  () -> {
                    Future<String> quoted =
                        switch (job) {
                          case OWN_THREAD -> own.submit(quote::get);
                          case SHARED_POOL -> shared.submit(quote::get);
                          case COMMON_POOL -> CompletableFuture.supplyAsync(quote);
                        };
                    try {
                      quoted.get(pass == slowPass ? 1 : 60, TimeUnit.SECONDS);
                      return pay(run, call, "ok" + item);
                    } catch (TimeoutException late) {
                      gaveUp.countDown();
                      if (call == Call.IN_UNFINISHED_STEP) {
                        // The job's outcome then hides how long this thread has waited.
                        quoted.get();
                      }
                      return pay(run, call, "fallback" + item);
                    }
                  };
              String paid = own.submit(buy).get();
              replayOnce(run);
              return paid;
            });
    String chosen = (slowPass == 1 ? "fallback" : "ok") + item;
    try {
      assertThat(handle.result(PATIENCE.multipliedBy(3))).isEqualTo(chosen);
    } catch (RunFailed rejected) {
      assertThat(slowPass).as("a later replay is in time again").isOne();
      assertThat(rejected).hasMessageContaining("in place of the recorded '" + chosen + "'");
    }
    assertThat(calls).containsExactly(chosen);
  }

  /** The history shows neither of the delays. */
  private static String quote(DurableRun run, String item, int pass, CountDownLatch gaveUp) {
    if (pass > 1) {
      awaitUninterruptibly(gaveUp);
    }
    run.step("quote" + item, () -> {});
    awaitUninterruptibly(gaveUp);
    return "";
  }

  private String pay(DurableRun run, Call call, String key) {
    if (call == Call.EFFECT) {
      return run.effect(key, String.class, each -> note(key));
    }
    return run.step(
        key,
        String.class,
        () -> {
          String paid = run.effect("pay", String.class, each -> note(key));
          if (call == Call.IN_UNFINISHED_STEP && passes.get() == 1) {
            throw RetryAfter.release(Duration.ZERO, "the step is left unfinished");
          }
          return paid;
        });
  }
}
