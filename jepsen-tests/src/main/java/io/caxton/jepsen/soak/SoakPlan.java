package io.caxton.jepsen.soak;

import java.nio.file.Path;
import java.time.Duration;

/** The options of one soak test. */
record SoakPlan(Duration duration, long seed, int waveRuns, Path folder) {
  /** The time from one mass wake-up to the next, if the machine keeps up. */
  Duration period() {
    return Duration.ofMillis(Math.min(400_000, duration.toMillis() / 3));
  }
}
