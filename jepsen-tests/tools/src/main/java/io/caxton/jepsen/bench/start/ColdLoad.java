package io.caxton.jepsen.bench.start;

import com.google.protobuf.ByteString;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.LoadOptions;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchOptions;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.CycleWork;
import io.caxton.jepsen.bench.task.Work;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** A load of whole cycles that meets servers which have just started. */
public final class ColdLoad {
  private static final int AGENTS = 4;
  private static final long DRAIN_MILLIS = 60_000;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The maximum number of operations in flight (default: ${DEFAULT-VALUE}).")
  public int inFlight;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "The number of operations to start per second (default: as fast as --in-flight allows).")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "70",
      description =
          "The length of each measurement in seconds. The first 10 are reported as cold and the"
              + " last 10 as warm (default: ${DEFAULT-VALUE}).")
  private int seconds;

  /** What came of it. */
  public record Ran(Timeline timeline, List<Stored> stored, long failed) {}

  public void check(BenchOptions options) {
    load().check();
    Range.check("--seconds", seconds, 1, 3_600);
    Range.check("--payload-bytes of cycles", options.payloadBytes, 4, 1 << 20);
  }

  private LoadOptions load() {
    LoadOptions load = new LoadOptions();
    load.inFlight = inFlight;
    load.batch = 1;
    load.rate = rate;
    load.seconds = seconds;
    return load;
  }

  /** On Caxton. */
  public Ran run(BenchHome home, ByteString payload, Consumer<String> say)
      throws InterruptedException {
    home.own();
    try (Work work = new CycleWork(home.client(), payload, load(), AGENTS)) {
      return run(work, home.pids(), say);
    }
  }

  public Ran run(Work work, List<Long> pids, Consumer<String> say) throws InterruptedException {
    Loop loop = Loop.of(load());
    loop.start(work::slot);
    Timeline timeline = Timeline.watch(loop.meter(), pids, seconds, say);
    loop.stop(DRAIN_MILLIS);
    return new Ran(timeline, work.stored(loop.meter()), loop.meter().failed());
  }
}
