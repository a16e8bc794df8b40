package io.caxton.jepsen.bench.loop;

import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.run.BenchOptions;
import picocli.CommandLine.Option;

/** How hard and how long a cluster is loaded. */
public final class LoadOptions {
  private static final int HEAT_IN_FLIGHT = 1_000;

  /** Short: at 40 000 a second, submitted tasks that nobody takes soon fill a node's memory. */
  private static final int MEASURED_LOAD_SECONDS = 5;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "The number of operations in flight. With --rate, this is an upper limit (default:"
              + " ${DEFAULT-VALUE}).")
  public int inFlight;

  @Option(
      names = "--batch",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "The number of tasks in each client call. Must be 1 for reads (default:"
              + " ${DEFAULT-VALUE}).")
  public int batch;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Start this many operations per second without waiting for earlier responses. Latency is"
              + " then measured from each operation's scheduled time (default: as fast as"
              + " --in-flight allows).")
  public int rate;

  @Option(
      names = "--warmup-seconds",
      paramLabel = "N",
      defaultValue = "72",
      description =
          "The length of the JVM warm-up in seconds. It runs complete task cycles (or reads, in the"
              + " read benchmark), then up to 5 seconds of the measured workload (default:"
              + " ${DEFAULT-VALUE}).")
  public int warmupSeconds;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description = "The length of the measurement in seconds (default: ${DEFAULT-VALUE}).")
  public int seconds;

  public void check() {
    BenchOptions.inFlight(inFlight);
    Range.check("--batch", batch, 1, 1_000);
    Range.check("--rate", rate, 0, 10_000_000);
    Range.check("--warmup-seconds", warmupSeconds, 0, 3_600);
    Range.check("--seconds", seconds, 1, 86_400);
  }

  /** The load of all but the last seconds of the warm-up. */
  public LoadOptions heat() {
    LoadOptions heat = new LoadOptions();
    heat.inFlight = HEAT_IN_FLIGHT;
    heat.batch = 1;
    heat.seconds = warmupSeconds - Math.min(MEASURED_LOAD_SECONDS, warmupSeconds / 4);
    return heat;
  }

  /** Library calls under way at once. */
  public int slots() {
    return Math.max(1, inFlight / batch);
  }
}
