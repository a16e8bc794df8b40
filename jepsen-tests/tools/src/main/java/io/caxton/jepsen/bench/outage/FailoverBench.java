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
        "Repeatedly kills the leader with SIGKILL under load, and measures the time until a new"
            + " write succeeds.",
    footer = {
      "",
      "false_elections counts Raft term changes that no kill caused. back_median_millis and"
          + " back_max_millis measure from the killed node's restart until it is ready.",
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
      description = "The number of times to kill the leader (default: ${DEFAULT-VALUE}).")
  private int trials;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "500",
      description =
          "The background load, in task submissions per second (default: ${DEFAULT-VALUE}).")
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
