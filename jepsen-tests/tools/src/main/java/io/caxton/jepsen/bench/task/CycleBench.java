package io.caxton.jepsen.bench.task;

import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "cycle",
    description =
        "Measures complete task cycles: submit, lease to an agent, and complete. A cycle counts"
            + " when its completion is acknowledged.",
    footer = {
      "",
      "--in-flight limits the number of tasks that are submitted but not yet completed.",
      "",
      "Examples:",
      "  caxton bench tasks cycle",
      "  caxton bench tasks cycle --rate 500      # latency at a fixed load"
    })
public final class CycleBench extends LoadBench {
  @Option(
      names = "--agents",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "The number of agents, each of which receives tasks on its own stream (default:"
              + " ${DEFAULT-VALUE}).")
  private int agents;

  private Histogram grants;

  @Override
  String name() {
    return "tasks cycle";
  }

  @Override
  Work work(BenchHome home) {
    Range.check("--agents", agents, 1, 1_000);
    Range.check("--payload-bytes of cycles", options.payloadBytes, 4, 1 << 20);
    return new CycleWork(home.client(), options.payload(3), load, agents);
  }

  @Override
  void measuring(Work work, boolean begins) {
    Meter meter = ((CycleWork) work).grantMeter();
    if (begins) {
      meter.measure();
    } else {
      grants = meter.stop();
    }
  }

  @Override
  void addTo(BenchReport report, Work work) {
    report.latency("submit_to_grant_", grants).put("agents", agents);
  }
}
