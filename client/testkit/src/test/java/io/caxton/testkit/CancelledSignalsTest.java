package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A loop that cancels a thread's signal wait after a timeout must get each signal once. */
class CancelledSignalsTest extends WorkflowTestBase {
  private static final long TIMEOUT_MILLIS = 700;

  private final AtomicInteger passes = new AtomicInteger();
  private final AtomicInteger polls = new AtomicInteger();

  /** Whether a poll sleeps instead of joining with a timeout. */
  private boolean sleeps;

  @Test
  @Tag("slow")
  void shouldPayForEachSignalOnce() throws Exception {
    shouldPayForEachSignalOnceAtAnySpeed(4);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(longs = {1, 2, 3, 5, 6, 7})
  void shouldPayForEachSignalOnceAtAnySpeed(long seed) throws Exception {
    System.out.println("seed " + seed);
    Random random = new Random(31 * seed + (seed << 40));
    // The time that the handler takes after a timeout, in the first pass and in the others.
    long[] pauses = {random.nextInt(1_200), random.nextInt(3) * 200L};
    RunHandle<String> handle = collect(1 + random.nextInt(3), pauses, pass -> false);
    assertThat(handle.result(PATIENCE)).isEqualTo("[a, b]");
    assertThat(calls).containsExactly("a", "b");
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(booleans = {false, true})
  void shouldReplayAgainIfAWaitThatGotASignalIsCancelled(boolean sleeps) throws Exception {
    this.sleeps = sleeps;
    RunHandle<String> handle = collect(1, new long[2], pass -> pass == 2);
    assertThat(handle.result(PATIENCE)).isEqualTo("[a, b]");
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  @Tag("long")
  void shouldFailIfEveryReplayCancelsIt() throws Exception {
    RunHandle<String> handle = collect(1, new long[2], pass -> pass > 1);
    assertThatThrownBy(() -> handle.result(PATIENCE.multipliedBy(2)))
        .isInstanceOf(RunFailed.class)
        .hasMessageContaining("a replay cancelled 'message-");
    assertThat(calls).containsExactly("a");
  }

  /** Its first instance interrupts the thread that decodes it, as a cancellation would. */
  public record Order(String id) {
    private static final AtomicBoolean IS_FIRST = new AtomicBoolean(true);

    public Order {
      if (IS_FIRST.getAndSet(false)) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Test
  @Tag("long")
  void shouldLetAReplayEndAListenerBeforeItsSignal() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
              Future<String> stop = pool.submit(() -> run.signal("stop", "stop", String.class));
              if (passes.incrementAndGet() == 1) {
                stop.get();
              }
              stop.cancel(true);
              run.approve("approve", Ask.of("Continue?"));
              return "done";
            });
    handle.signal("stop", "now");
    handle.awaitQuestion("approve", PATIENCE).answer("yes");
    assertThat(handle.result(PATIENCE.multipliedBy(2))).isEqualTo("done");
  }

  @Test
  @Tag("long")
  void shouldKeepASignalWhoseThreadIsCancelledWhileItDecodes() throws Exception {
    // A replay would not cancel the thread again.
    closing(
        Worker.builder(client)
            .handle(
                FLOW,
                (run, input) -> {
                  ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
                  Future<Order> first =
                      pool.submit(() -> run.signal("first", "order", Order.class));
                  assertThatThrownBy(first::get).hasCauseInstanceOf(CancellationException.class);
                  return run.signal("second", "order", Order.class).id();
                })
            .start());
    RunHandle<String> handle = FLOW.submit(client, "input");
    handle.signal("order", Map.of("id", "A7"));
    assertThat(handle.result(PATIENCE)).isEqualTo("A7");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"virtual", "platform", "abandoned"})
  void shouldLetNoWaitThatAStepHasLeftConsumeASignal(String thread) throws Exception {
    ExecutorService pool =
        closing(
            thread.equals("platform")
                ? Executors.newCachedThreadPool()
                : Executors.newVirtualThreadPerTaskExecutor());
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.step(
                  "poll",
                  String.class,
                  () -> {
                    Future<String> wait = pool.submit(() -> run.signal("first", "x", String.class));
                    assertThatThrownBy(() -> wait.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);
                    return "cancelled: " + (!thread.equals("abandoned") && wait.cancel(true));
                  });
              run.step(
                  "work",
                  String.class,
                  () -> {
                    pause(TIMEOUT_MILLIS);
                    FLOW.handle(client, run.id()).signal("x", "hello");
                    return "sent";
                  });
              replayOnce(run);
              return run.signal("second", "x", String.class, Duration.ofSeconds(5)).orElse("lost");
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("hello");
  }

  @Test
  @Tag("slow")
  void shouldLetNoCancelledRaceConsumeASignalWhenItsStepFinishes() throws Exception {
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    CompletableFuture<String> sent = new CompletableFuture<>();
    closing(
        Worker.builder(client)
            .handle(
                FLOW,
                (run, input) -> {
                  Pending<String> signal = run.startSignal("first", "x", String.class);
                  Pending<String> slow = run.startStep("slow", String.class, sent::get);
                  Future<?> race = pool.submit(() -> run.any("race", signal, slow));
                  assertThatThrownBy(() -> race.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                      .isInstanceOf(TimeoutException.class);
                  race.cancel(true);
                  run.step(
                      "send",
                      String.class,
                      () -> {
                        pause(TIMEOUT_MILLIS);
                        FLOW.handle(client, run.id()).signal("x", "hello");
                        return "sent";
                      });
                  sent.complete("late");
                  slow.get();
                  return run.signal("second", "x", String.class, Duration.ofSeconds(5))
                      .orElse("lost");
                })
            .start());
    assertThat(FLOW.submit(client, "input").result(PATIENCE)).isEqualTo("hello");
  }

  /** Sends one signal after so many timeouts, and another while the run waits for an approval. */
  private RunHandle<String> collect(int timeouts, long[] pauses, IntPredicate isSlow)
      throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              int pass = passes.incrementAndGet();
              List<String> paid = new ArrayList<>();
              for (int i = 0; paid.size() < 2; i++) {
                polls.incrementAndGet();
                long delayMillis = isSlow.test(pass) && i >= timeouts ? TIMEOUT_MILLIS + 200 : 0;
                Optional<String> message = poll(run, "message-" + i, delayMillis);
                if (message.isEmpty()) {
                  pause(pauses[Math.min(pass - 1, 1)]);
                  continue;
                }
                paid.add(run.effect("pay-" + i, String.class, call -> note(message.get())));
                if (paid.size() == 1) {
                  run.approve("approve", Ask.of("Continue?"));
                }
              }
              return paid.toString();
            });
    soon().until(() -> polls.get() > timeouts);
    handle.signal("message", "a");
    var question = handle.awaitQuestion("approve", PATIENCE);
    awaitSuspended(handle, "");
    handle.signal("message", "b");
    question.answer("yes");
    return handle;
  }

  private Optional<String> poll(DurableRun run, String key, long delayMillis) throws Exception {
    ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
    Future<String> wait =
        pool.submit(
            () -> {
              pause(delayMillis);
              return run.signal(key, "message", String.class);
            });
    try {
      pause(sleeps ? TIMEOUT_MILLIS : 0);
      return Optional.of(wait.get(sleeps ? 0 : TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    } catch (TimeoutException late) {
      return wait.cancel(true) ? Optional.empty() : Optional.of(wait.get());
    }
  }

  private static void pause(long millis) {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(millis));
  }
}
