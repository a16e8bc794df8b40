package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Generated code changes keep a run's order, beside a step that waits for the handler. */
class AddedOperationsTest extends WorkflowTestBase {
  /** A key starts with "s" for a step, or with "e" for an effect. */
  private static String key(Random random, String name) {
    return (random.nextBoolean() ? "s" : "e") + name;
  }

  private static List<List<String>> generate(Random random) {
    return Stream.of("a", "b", "c")
        .limit(random.nextInt(1, 4))
        .map(
            name ->
                IntStream.range(0, random.nextInt(2, 5))
                    .mapToObj(number -> key(random, name + number))
                    .toList())
        .toList();
  }

  private static List<List<String>> change(Random random, List<List<String>> old) {
    List<List<String>> changed = old.stream().<List<String>>map(ArrayList::new).toList();
    List<String> first = changed.getFirst();
    if (old.size() == 1 && random.nextBoolean()) {
      first.remove(random.nextInt(first.size()));
    }
    for (String name : List.of("x", "y").subList(0, random.nextInt(1, 3))) {
      List<String> keys = changed.get(random.nextInt(changed.size()));
      keys.add(random.nextInt(keys.size()), key(random, name));
    }
    int opened = random.nextInt(first.size() + 1);
    first.add(opened, "open");
    first.add(random.nextInt(opened + 1, first.size() + 1), "join");
    return changed;
  }

  private List<String> pass(DurableRun run, List<List<String>> branches) throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    var opened = new CompletableFuture<String>();
    var job =
        branches.getFirst().contains("join")
            ? run.startStep("beside", String.class, opened::get)
            : null;
    List<Callable<Void>> jobs = new ArrayList<>();
    for (List<String> keys : branches) {
      jobs.add(
          () -> {
            for (String key : keys) {
              switch (key.charAt(0)) {
                case 'o' -> opened.complete("");
                case 'j' -> job.get();
                case 's' -> run.step(key, String.class, () -> note(key));
                default -> run.effect(key, String.class, call -> note(key));
              }
              seen.add(key);
            }
            return null;
          });
    }
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
      if (jobs.size() == 1) {
        jobs.getFirst().call();
        return seen;
      }
      for (Future<Void> each : pool.invokeAll(jobs)) {
        each.get();
      }
      return seen;
    } finally {
      // The SDK may repeat a replay that inserts an effect, and it first waits for the step.
      opened.complete("");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void shouldLetAStepWaitForAHandlerThatHasChanged(int seed) throws Exception {
    // Consecutive seeds give Random similar first values.
    var random = new Random(new Random(seed).nextLong());
    List<List<String>> old = generate(random);
    List<List<String>> changed = change(random, old);
    System.out.printf("seed %d: %s becomes %s%n", seed, old, changed);
    List<List<String>> passes = new CopyOnWriteArrayList<>();
    start(
            (run, input) -> {
              passes.add(pass(run, passes.isEmpty() ? old : changed));
              if (passes.size() < 3) {
                throw RetryAfter.failure(Duration.ZERO, "replay");
              }
              return "";
            })
        .result(PATIENCE);
    List<String> first = passes.get(0);
    List<String> second = passes.get(1);
    assertThat(second).containsSubsequence(first.stream().filter(second::contains).toList());
    // Threads that begin with "open" do so in any order.
    assertThat(passes.get(2)).containsSubsequence(withoutOpen(second));
    assertThat(calls)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(first.stream(), second.stream())
                .distinct()
                .filter(key -> !List.of("open", "join").contains(key))
                .toList());
  }

  private static List<String> withoutOpen(List<String> keys) {
    return keys.stream().filter(key -> !key.equals("open")).toList();
  }

  static IntStream moreSeeds() {
    return IntStream.rangeClosed(5, 34);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("moreSeeds")
  void shouldDoSoForMoreSeeds(int seed) throws Exception {
    shouldLetAStepWaitForAHandlerThatHasChanged(seed);
  }
}
