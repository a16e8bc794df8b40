package io.caxton.jepsen.bench.outage;

import io.caxton.client.CaxtonClient;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.OpenLoop;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.run.Costs;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.SubmitWork;
import java.io.IOException;
import java.util.List;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "failover",
    description =
        "Kills the leader with SIGKILL again and again, under a modest load, and measures how long"
            + " until a call that was sent after the kill succeeds.",
    footer = {
      "",
      "false_elections counts changes of the term that no kill explains. back_ figures are from a"
          + " node's start until it serves.",
      "",
      "Example:",
      "  caxton bench failover --trials 10 --rate 1000"
    })
public final class FailoverBench extends Bench {
  private static final long DRAIN_MILLIS = 60_000;

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "10",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int trials;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "500",
      description = "Submits offered per second meanwhile (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Range.check("--trials", trials, 1, 1_000);
    Range.check("--rate", rate, 1, 100_000);
    try (BenchHome home = BenchHome.open(options);
        CaxtonClient prober = home.newClient().build()) {
      home.own();
      SubmitWork work = new SubmitWork(home.client(), options.payload(4), 1);
      LeaderKills kills = new LeaderKills(home, prober);
      Loop loop = new OpenLoop(10_000, rate);
      Costs start = home.costs();
      loop.start(work::slot);
      loop.meter().measure();
      for (int trial = 1; trial <= trials; trial++) {
        say("trial " + trial + ": " + kills.kill());
      }
      Histogram latency = loop.meter().stop();
      Costs end = home.costs();
      loop.stop(DRAIN_MILLIS);
      List<Stored> stored = work.stored(loop.meter());
      BenchReport report =
          kills
              .report(new BenchReport("failover"))
              .put("elections", end.term() - start.term())
              .rate(latency.getTotalCount(), end.secondsSince(start))
              .latency("", latency)
              .costs(start, end, latency.getTotalCount())
              .nodes(end.nodes())
              .stored(stored)
              .put("failed", loop.meter().failed())
              .put("rate", rate);
      return print(report, stored);
    }
  }
}
