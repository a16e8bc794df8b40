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
    description =
        "Splits five nodes 2|3. An agent on each side counts 100 messages, and both sides set two"
            + " fields. Then the split heals, and every node must show the same 200.",
    footer = {
      "",
      "Nodes and agents are real processes, and end with the command. It needs Linux.",
      "Exit code 1 if anything was lost, counted twice, or differs between nodes.",
      "",
      "Examples:",
      "  caxton demo apart",
      "  caxton demo apart --rounds 20 --kill any,smaller,agent --seed 7 --json"
    })
public final class ApartCommand implements Callable<Integer> {
  @Option(names = "--rounds", paramLabel = "N", description = "So many splits (default: 1).")
  private int rounds = 1;

  @Option(
      names = "--kill",
      paramLabel = "WHOM",
      split = ",",
      description =
          "kill -9 before the healing, round by round: nobody (default), any node, all nodes of the"
              + " smaller part, or its agent.")
  private List<ApartRun.Victim> victims = List.of(ApartRun.Victim.NOBODY);

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Chooses the parts and who dies (default: a random one, printed).")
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
