package io.caxton.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.Tier;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Run one seed again: {@code bin/caxton sim --seeds 1 --from SEED}. */
@Tag("consensus")
@Tag("slow")
class SimulationTest {
  private static final int FIXED = 40;
  private static final int RANDOM = 10;

  private static final Map<Long, Outcome> OUTCOMES = new HashMap<>();

  static LongStream seeds() {
    Random random = new Random(Tier.seed("SimulationTest#shouldKeepEveryPromise"));
    return LongStream.concat(
        LongStream.rangeClosed(1, FIXED), random.longs(RANDOM, 1L << 20, 1L << 50));
  }

  /** The tests share the first run of each seed. */
  private static Outcome outcome(long seed) {
    return OUTCOMES.computeIfAbsent(seed, Simulation::run);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldKeepEveryPromise(long seed) {
    Outcome outcome = outcome(seed);
    assertThat(outcome.failure())
        .as("bin/caxton sim --seeds 1 --from %d, after %s", seed, outcome.lastEvents())
        .isEmpty();
    assertThat(outcome.counts().commands()).isPositive();
  }

  @Test
  void shouldDoTheSameForTheSameSeed() {
    for (long seed = 1; seed <= 5; seed++) {
      Outcome once = outcome(seed);
      Outcome again = Simulation.run(seed);
      assertThat(again.traceHash()).isEqualTo(once.traceHash());
      assertThat(again.steps()).isEqualTo(once.steps());
    }
    assertThat(outcome(1).traceHash()).isNotEqualTo(outcome(2).traceHash());
  }

  @Test
  void shouldReachWhatItIsThereFor() {
    Outcome.Counts counts =
        LongStream.rangeClosed(1, FIXED)
            .mapToObj(seed -> outcome(seed).counts())
            .reduce(Outcome.Counts.NONE, Outcome.Counts::plus);
    assertThat(counts.grants()).isGreaterThan(100);
    assertThat(counts.replays()).isGreaterThan(100);
    assertThat(counts.leaderChanges()).isGreaterThan(FIXED);
    assertThat(counts.restarts()).isGreaterThan(FIXED);
    assertThat(counts.snapshotsLoaded()).isGreaterThan(FIXED);
    assertThat(counts.tableCompactions()).isGreaterThan(5);
    assertThat(counts.remembered()).isGreaterThan(FIXED);
  }
}
