package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callers and a worker whose connection keeps breaking while requests are in flight. */
@Tag("slow")
class BrokenStreamsTest extends RunTestBase {
  private static final int RUNS = 600;
  private static final Workflow<Integer, Integer> DOUBLE =
      Workflow.of("double", Integer.class, Integer.class);

  @Test
  void shouldApplyEveryCallOnceAndMatchEveryResponse() throws Exception {
    long seed = Long.getLong("caxton.seed", 1);
    System.out.println("BrokenStreamsTest: -Dcaxton.seed=" + seed);
    CuttingProxy proxy =
        closing(new CuttingProxy(URI.create("//" + caxton.address()).getPort(), new Random(seed)));
    CaxtonClient cut = closing(CaxtonClient.builder().addresses(proxy.address()).build());
    closing(
        Worker.builder(cut)
            .handle(
                DOUBLE,
                (run, input) ->
                    run.step(
                        "double",
                        Integer.class,
                        () -> {
                          calls.add(input.toString());
                          return 2 * input;
                        }))
            .start());
    try (ExecutorService callers = Executors.newFixedThreadPool(8)) {
      List<Future<Integer>> results =
          IntStream.range(0, RUNS)
              .mapToObj(
                  i -> callers.submit(() -> DOUBLE.submit(cut, i).result(Duration.ofMinutes(1))))
              .toList();
      for (int i = 0; i < RUNS; i++) {
        assertThat(results.get(i).get()).isEqualTo(2 * i);
      }
    }
    assertThat(calls).hasSize(RUNS).doesNotHaveDuplicates();
    assertThat(proxy.cuts.get()).isGreaterThan(5);
  }
}
