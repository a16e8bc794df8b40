package io.caxton.jepsen.demo.apart;

import io.caxton.client.cluster.Folders;
import io.caxton.client.console.Progress;
import io.caxton.client.console.Range;
import io.caxton.jepsen.demo.report.DemoOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "apart",
    mixinStandardHelpOptions = true,
    description = {
      "Shows agents working on both sides of a network partition, and the merge when it heals.",
      "The demo partitions five nodes into groups of two and three. An agent on each side counts"
          + " 100 messages in a shared value (CRDT), and both sides write to the same two fields."
          + " After the partition heals, every node must show a count of 200."
    },
    footer = {
      "",
      "The demo requires Linux. Its nodes and agents are separate processes that stop when it"
          + " exits.",
      "Exits with code 1 if an update was lost or applied twice, or if the nodes disagree.",
      "",
      "Examples:",
      "  caxton demo apart",
      "  caxton demo apart --rounds 20 --kill any,smaller,agent --seed 7 --json"
    })
public final class ApartCommand implements Callable<Integer> {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "The number of times to partition and heal the cluster (default: 1).")
  private int rounds = 1;

  @Option(
      names = "--kill",
      paramLabel = "WHOM",
      split = ",",
      description =
          "What to kill with SIGKILL before the partition heals: 'nobody' (default), 'any' (a"
              + " random node), 'smaller' (both minority nodes) or 'agent' (the minority side's"
              + " agent). Rounds cycle through the listed values.")
  private List<ApartRun.Victim> victims = List.of(ApartRun.Victim.NOBODY);

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The random seed that selects the two groups and the nodes to kill (default: random,"
              + " shown in the output).")
  private long seed = ThreadLocalRandom.current().nextInt(1_000_000);

  @Mixin private DemoOutput output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Range.check("--rounds", rounds, 1, 100_000);
    Path folder = Files.createTempDirectory("caxton-apart");
    ApartReport report;
    try (Progress progress = Progress.of("rounds", rounds);
        ApartRun run = new ApartRun(folder, seed, progress)) {
      progress.say("Five nodes, seed " + seed + (output.keep() ? "; logs in " + folder : ""));
      report = run.rounds(rounds, victims);
    } finally {
      if (!output.keep()) {
        Folders.delete(folder);
      }
    }
    return output.end(report);
  }
}
