package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SkippedSleepTest extends RunTestBase {
  private static final Workflow<Integer, Integer> NAPS =
      Workflow.of("naps", Integer.class, Integer.class);

  @BeforeEach
  void startWorker() {
    closing(
        Worker.builder(client)
            .handle(
                NAPS,
                (run, naps) -> {
                  for (int i = 0; i < naps; i++) {
                    run.scope(i).step("work", () -> called("work"));
                    run.scope(i).sleep("nap", Duration.ofDays(30).dividedBy(naps));
                  }
                  return naps;
                })
            .start());
  }

  @Test
  void shouldEndSleepsInSequenceOnTimeAndNotBefore() {
    List<RunHandle<Integer>> runs =
        Stream.of(1, 3, 30).map(naps -> NAPS.submit(client, naps)).toList();

    caxton.advance(Duration.ofDays(30).minusHours(1));
    assertThat(runs).noneMatch(RunHandle::isDone);

    caxton.advance(Duration.ofHours(1));
    assertThat(runs).allMatch(RunHandle::isDone);
    assertThat(calls).hasSize(34);
  }

  @Test
  void shouldKeepTheResultOfARunThatEndedLongBeforeTheAdvance() {
    RunHandle<Integer> run = NAPS.submit(client, 1);

    client.cluster().advanceClock(Duration.ofDays(90)).join();

    assertThat(run.result()).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void shouldPassAMonthInUnderASecondWithoutOvertakingTheHandler() {
    long[] millis = new long[51];
    for (int i = 0; i < millis.length; i++) {
      RunHandle<Integer> run = NAPS.submit(client, 1 + i % 3);
      long begun = System.nanoTime();
      caxton.advance(Duration.ofDays(30));
      millis[i] = (System.nanoTime() - begun) / 1_000_000;
      assertThat(run.isDone()).isTrue();
    }
    System.out.println("30 days took, in ms: " + Arrays.toString(millis));
    Arrays.sort(millis);
    assertThat(millis[millis.length / 2]).isLessThan(1_000);
  }
}
