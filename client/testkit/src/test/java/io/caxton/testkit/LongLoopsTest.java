package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongLoopsTest extends WorkflowTestBase {
  private String loop(DurableRun run, String name) {
    note(name);
    for (int turn = 0; turn < 8; turn++) {
      run.step("think" + turn, String.class, () -> "x".repeat(2_000));
      run.call("tool" + turn, CHILD, "");
    }
    return name;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void shouldContinueWithoutAReplay(int runs) throws Exception {
    serve(CHILD, (run, input) -> input);
    closing(
        Worker.builder(client)
            .cachedRuns(100)
            .concurrency(runs == 1 ? 64 : 1)
            .handle(FLOW, this::loop)
            .start());
    for (RunHandle<String> handle :
        IntStream.range(0, runs).mapToObj(i -> FLOW.submit(client, "run" + i)).toList()) {
      handle.result(PATIENCE);
    }
    assertThat(calls).hasSizeBetween(runs, 2 * runs - 1);
  }

  @Test
  void shouldEvictAHistoryAboveTheLimit() throws Exception {
    serve(CHILD, (run, input) -> input);
    closing(
        Worker.builder(client)
            .cachedRuns(100)
            .cachedBytes(10_000)
            .handle(FLOW, this::loop)
            .start());
    assertThat(FLOW.submit(client, "a").result(PATIENCE)).isEqualTo("a");
    assertThat(calls).hasSizeBetween(2, 7);
  }
}
