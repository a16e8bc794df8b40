package io.caxton.jepsen.bench.task;

import io.caxton.jepsen.bench.run.BenchHome;
import picocli.CommandLine.Command;

@Command(
    name = "submit",
    description = "Measures task submissions to a queue that no agent consumes.",
    footer = {
      "",
      "Examples:",
      "  caxton bench tasks submit                  # the client batches calls",
      "  caxton bench tasks submit --no-gather      # one task per request",
      "  caxton bench tasks submit --in-flight 1    # latency of a single submission",
      "  caxton bench tasks submit --rate 5000 --json"
    })
public final class SubmitBench extends LoadBench {
  @Override
  String name() {
    return "tasks submit";
  }

  @Override
  Work work(BenchHome home) {
    return new SubmitWork(home.client(), options.payload(1), load.batch);
  }
}
