package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.WorkflowHandler;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Generated code changes keep a run's order, beside a step that waits for the handler. */
@Tag("long")
class AddedOperationsTest extends WorkflowTestBase {
  private static final int RUNS = 30;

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

  private static List<String> pass(DurableRun run, List<List<String>> branches, List<String> calls)
      throws Exception {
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
                case 's' -> run.step(key, Boolean.class, () -> calls.add(key));
                default -> run.effect(key, Boolean.class, call -> calls.add(key));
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

  private record Program(
      List<List<String>> old,
      List<List<String>> changed,
      List<List<String>> passes,
      List<String> calls) {}

  private static Program program(Random random) {
    List<List<String>> old = generate(random);
    return new Program(
        old, change(random, old), new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());
  }

  /** The runs overlap, because most of them wait a minute for the step. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void shouldLetAStepWaitForAHandlerThatHasChanged() throws Exception {
    long seed = Long.getLong("caxton.seed", 1);
    System.out.println("seed " + seed);
    var random = new Random(seed);
    List<Program> programs = Stream.generate(() -> program(random)).limit(RUNS).toList();
    WorkflowHandler<String, String> handler =
        (run, index) -> {
          Program program = programs.get(Integer.parseInt(index));
          List<List<String>> passes = program.passes;
          passes.add(pass(run, passes.isEmpty() ? program.old : program.changed, program.calls));
          if (passes.size() < 3) {
            throw RetryAfter.failure(Duration.ZERO, "replay");
          }
          return "";
        };
    closing(Worker.builder(client).cachedRuns(0).concurrency(RUNS).handle(FLOW, handler).start());
    var handles = IntStream.range(0, RUNS).mapToObj(n -> FLOW.submit(client, "" + n)).toList();
    for (int n = 0; n < RUNS; n++) {
      System.out.println(programs.get(n).old + " becomes " + programs.get(n).changed);
      handles.get(n).result(Duration.ofMinutes(5));
      check(programs.get(n));
    }
  }

  private static void check(Program program) {
    List<String> first = program.passes.get(0);
    List<String> second = program.passes.get(1);
    assertThat(second).containsSubsequence(first.stream().filter(second::contains).toList());
    // Threads that begin with "open" do so in any order.
    assertThat(program.passes.get(2))
        .containsSubsequence(second.stream().filter(key -> !key.equals("open")).toList());
    assertThat(program.calls)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(first.stream(), second.stream())
                .distinct()
                .filter(key -> !List.of("open", "join").contains(key))
                .toList());
  }
}
