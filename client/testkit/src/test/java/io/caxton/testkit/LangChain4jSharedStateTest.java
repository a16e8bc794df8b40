package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a replay restores after concurrent tools have changed the same data. */
class LangChain4jSharedStateTest extends LangChain4jStateTestBase {

  @Test
  void shouldRestoreChangesInPlaceByOverlappingTools() {
    var both = new Phaser(2);
    threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    String id =
        twice(
            "read:1 read:2",
            () -> Map.of("value", new AtomicInteger(), "log", new CopyOnWriteArrayList<>()),
            parameters -> {
              both.arriveAndAwaitAdvance();
              parameters.<List<String>>get("log").add("paid");
              called("paid " + parameters.<AtomicInteger>get("value").incrementAndGet());
            },
            parameters -> parameters.get("value") + " " + parameters.get("log"));

    assertThat(result(id)).isEqualTo("2 [paid, paid]");
    assertThat(calls).hasSize(2);
  }

  @Test
  void shouldRejectAChangeThatAnInterruptedToolHadAPartIn() {
    var interrupted = new AtomicBoolean();
    var both = new Phaser(2);
    threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    String id =
        twice(
            "read:1 read:2",
            () -> Map.of("value", new AtomicInteger()),
            parameters -> {
              int count = parameters.<AtomicInteger>get("value").incrementAndGet();
              both.awaitAdvance(Math.min(0, both.arrive()));
              if (count == 1 && !interrupted.getAndSet(true)) {
                throw pass.fail(new IllegalStateException("interrupted"));
              }
            },
            parameters -> "done");

    assertThat(ended(id).getFailuresList().toString()).contains("one at a time");
  }

  @Test
  void shouldNotConfuseObjectsThatConcurrentToolsMove() {
    threads = closing(Executors.newCachedThreadPool());
    String id =
        twice(
            "read ".repeat(8).trim(),
            () ->
                Map.of(
                    "rows",
                    new CopyOnWriteArrayList<>(
                        IntStream.range(0, 9)
                            .mapToObj(n -> new StringBuilder().append(n))
                            .toList())),
            parameters -> {
              List<StringBuilder> rows = parameters.get("rows");
              synchronized (rows) {
                rows.getFirst().append('!');
                Collections.rotate(rows, -1);
              }
            },
            parameters -> parameters.get("rows").toString());

    if (ended(id).getState() == TaskState.TASK_STATE_COMPLETED) {
      assertThat(result(id)).isEqualTo("[8, 0!, 1!, 2!, 3!, 4!, 5!, 6!, 7!]");
    } else {
      assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("cannot be restored");
    }
  }

  /** The second tool writes before or after the point at which it is interrupted. */
  @ParameterizedTest
  @CsvSource({
    "a, true, CAXTON_REPEAT_THREADS=",
    "a, false, {a=2}",
    "b, true, '{a=1, b=1}'",
    "b, false, '{a=1, b=1}'"
  })
  void shouldNeverCountAnInterruptedToolTwiceInAParameter(
      String name, boolean early, String expected) {
    var both = new Phaser(2);
    var tries = new AtomicInteger();
    threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    String id =
        twice(
            "read:1 read:2",
            Map::of,
            parameters -> {
              int number = tries.incrementAndGet();
              both.awaitAdvance(Math.min(0, both.arrive()));
              if (number != 2 || early) {
                parameters.asMap().merge(number == 1 ? "a" : name, 1, (sum, one) -> (int) sum + 1);
              }
              if (number < 3) {
                both.arriveAndAwaitAdvance();
              }
              if (number == 2) {
                throw pass.fail(new IllegalStateException("interrupted"));
              }
            },
            parameters -> new TreeMap<>(parameters.asMap()).toString());
    assertThat(
            ended(id).getState() == TaskState.TASK_STATE_COMPLETED
                ? result(id)
                : ended(id).getFailuresList().toString())
        .contains(expected);
  }

  @Test
  void shouldKeepAnEarlierReferenceToTheParametersValid() {
    var parameters = new InvocationParameters();
    Map<String, Object> earlier = parameters.asMap();
    var model = new LangChain4jProgram("write");
    agent(
        "q",
        task ->
            bytes(
                AiServices.builder(LangChain4jProgram.Assistant.class)
                    .chatModel(model)
                    .tools(
                        RecordedTools.list(
                            task.recorded(), EffectPolicy.REPEAT, new Tools("set", unused -> {})))
                    .build()
                    .chat("hello", parameters)
                    .content()));
    result(submit(retried("q", 1)));
    earlier.put("later", 1);
    assertThat(parameters.asMap()).isEqualTo(earlier).isEqualTo(Map.of("value", "set", "later", 1));
  }

  /**
   * Generated: tools begin at different times, create their data on demand, and one may be
   * interrupted.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  @SuppressWarnings("unchecked")
  void shouldKeepEveryChangeOnceOrRejectTheReplay(long seed) {
    System.out.println("-Dcaxton.seed=" + seed);
    var random = new Random(seed);
    int interrupted = random.nextInt(12);
    boolean counts = random.nextInt(3) == 0;
    var tries = new AtomicInteger();
    Runnable jitter = () -> LockSupport.parkNanos(15_000_000L * random.nextInt(3));
    threads =
        work ->
            Thread.startVirtualThread(
                () -> {
                  jitter.run();
                  work.run();
                });
    String id =
        twice(
            "read:1 read:2 read:3 read:4, read:5 read:6",
            Map::of,
            parameters -> {
              var list =
                  counts
                      ? new ArrayList<>()
                      : (List<Object>)
                          parameters
                              .asMap()
                              .computeIfAbsent("list", name -> new CopyOnWriteArrayList<>());
              jitter.run();
              list.add("x");
              if (counts) {
                parameters.asMap().merge("count", 1, (sum, one) -> (int) sum + 1);
              }
              jitter.run();
              if (tries.getAndIncrement() == interrupted) {
                throw pass.fail(new IllegalStateException("interrupted"));
              }
            },
            parameters -> parameters.asMap().toString());
    if (interrupted >= 6 || ended(id).getState() == TaskState.TASK_STATE_COMPLETED) {
      assertThat(result(id)).isEqualTo(counts ? "{count=6}" : "{list=[x, x, x, x, x, x]}");
    } else {
      assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("one at a time");
    }
  }

  static LongStream seeds() {
    boolean fresh = Boolean.getBoolean("caxton.long");
    long first = Long.getLong("caxton.seed", fresh ? System.nanoTime() : 1);
    return LongStream.range(first, first + (fresh ? 100 : 6));
  }
}
