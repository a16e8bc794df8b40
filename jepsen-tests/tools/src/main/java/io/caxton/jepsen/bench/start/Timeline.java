package io.caxton.jepsen.bench.start;

import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.run.NodeCost;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A run, second by second. */
public record Timeline(List<Lap> seconds) {
  /** The length of what counts as the run's beginning, and as its end. */
  private static final int EDGE_SECONDS = 10;

  private static final int TOLD_SECONDS = 5;

  /** Watches a load and its servers for so long, and tells people how it goes. */
  public static Timeline watch(Meter meter, List<Long> pids, int seconds, Consumer<String> say)
      throws InterruptedException {
    List<Lap> laps = new ArrayList<>();
    meter.measure();
    Used first = Used.by(pids);
    Used before = first;
    for (int second = 1; second <= seconds; second++) {
      TimeUnit.NANOSECONDS.sleep(
          first.nanoTime + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
      Used now = Used.by(pids);
      laps.add(
          new Lap(
              (now.nanoTime - before.nanoTime) / 1e9,
              meter.lap(),
              (now.cpuMillis - before.cpuMillis) / 1e3,
              Math.max(0, now.compilerMillis - before.compilerMillis) / 1e3));
      before = now;
      if (second % TOLD_SECONDS == 0) {
        say.accept(
            "%4d s %s".formatted(second, Lap.of(laps.subList(second - TOLD_SECONDS, second))));
      }
    }
    return new Timeline(List.copyOf(laps));
  }

  /** The first ten seconds. */
  public Lap cold() {
    return Lap.of(seconds.subList(0, Math.min(EDGE_SECONDS, seconds.size())));
  }

  /** The last ten seconds. */
  public Lap warm() {
    return Lap.of(seconds.subList(Math.max(0, seconds.size() - EDGE_SECONDS), seconds.size()));
  }

  private record Used(long cpuMillis, long compilerMillis, long nanoTime) {
    static Used by(List<Long> pids) {
      return new Used(
          pids.stream().mapToLong(pid -> NodeCost.cpuMillis(pid)).sum(),
          pids.stream().mapToLong(NodeCost::compilerMillis).sum(),
          System.nanoTime());
    }
  }
}
