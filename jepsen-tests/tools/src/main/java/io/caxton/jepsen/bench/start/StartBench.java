package io.caxton.jepsen.bench.start;

import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "start",
    description =
        "Measures a new cluster's task throughput and latency as it warms up, then its idle CPU"
            + " use.",
    footer = {
      "",
      "Examples:",
      "  caxton bench start",
      "  caxton bench start --rate 100      # CPU use under light load"
    })
public final class StartBench extends Bench {
  @Mixin private ColdLoad load;

  @Option(
      names = "--idle-seconds",
      paramLabel = "N",
      defaultValue = "15",
      description =
          "The length in seconds of the final idle phase. The last 10 seconds are measured"
              + " (default: ${DEFAULT-VALUE}).")
  private int idleSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check(options);
    Range.check("--idle-seconds", idleSeconds, 1, 3_600);
    try (BenchHome home = BenchHome.open(options)) {
      long term = home.costs().term();
      ColdLoad.Ran ran = load.run(home, options.payload(3), this::say);
      Lap idle = Timeline.watch(new Meter(), home.pids(), idleSeconds, this::say).warm();
      Lap cold = ran.timeline().cold();
      Lap warm = ran.timeline().warm();
      BenchReport report =
          new BenchReport("start")
              .put("cold", cold.figures())
              .put("warm", warm.figures())
              .put("cold_to_warm_rate", cold.perSecond() / warm.perSecond())
              .put("idle_server_cores", idle.cores())
              .stored(ran.stored())
              .put("failed", ran.failed())
              .put("elections", home.costs().term() - term);
      return print(report, ran.stored());
    }
  }
}
