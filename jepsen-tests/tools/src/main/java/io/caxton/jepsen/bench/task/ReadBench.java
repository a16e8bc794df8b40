package io.caxton.jepsen.bench.task;

import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.LoadOptions;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadOptions.Consistency;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "read",
    description = "Measures reads of single tasks. Reads are linearizable unless --stale is given.",
    footer = {
      "",
      "In the results, acked and stored count the tasks that the benchmark creates before reading"
          + " them.",
      "",
      "Examples:",
      "  caxton bench read",
      "  caxton bench read --in-flight 1",
      "  caxton bench read --stale"
    })
public final class ReadBench extends LoadBench {
  @Option(names = "--stale", description = "Read from any node, even if its state is out of date.")
  private boolean stale;

  @Override
  String name() {
    return stale ? "read stale" : "read linearizable";
  }

  @Override
  Work work(BenchHome home) {
    if (load.batch != 1) {
      Range.check("--batch of reads", load.batch, 1, 1);
    }
    ReadOptions read =
        ReadOptions.newBuilder()
            .setConsistency(stale ? Consistency.STALE : Consistency.LINEARIZABLE)
            .build();
    return new ReadWork(home.client(), read, options.payload(2));
  }

  @Override
  Work heatWork(BenchHome home, LoadOptions heat) {
    return work(home);
  }
}
