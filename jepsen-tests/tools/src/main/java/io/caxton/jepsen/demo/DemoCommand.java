package io.caxton.jepsen.demo;

import io.caxton.client.cli.AddedCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Progress;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.jepsen.demo.agents.AgentsCommand;
import io.caxton.jepsen.demo.apart.ApartCommand;
import io.caxton.jepsen.demo.files.FileOutcome;
import io.caxton.jepsen.demo.files.FilesOptions;
import io.caxton.jepsen.demo.files.FilesReport;
import io.caxton.jepsen.demo.files.FilesRun;
import io.caxton.jepsen.demo.files.InputFiles;
import io.caxton.jepsen.demo.hundred.HundredCommand;
import io.caxton.jepsen.demo.report.DemoOutput;
import io.caxton.jepsen.demo.work.WorkCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    subcommands = {
      HundredCommand.class,
      AgentsCommand.class,
      WorkCommand.class,
      ApartCommand.class
    },
    description = {
      "Runs agents on a real cluster while agents and leaders are killed, and checks the result.",
      "Without a subcommand, the demo starts a temporary three-node cluster and agent processes"
          + " that hash every file in a folder. It then compares their results with a sequential"
          + " pass over the same files."
    },
    footer = {
      "",
      "The demo alternately kills a busy agent and the leader with SIGKILL, at every --crash-every"
          + " interval and when 20, 40, 60 and 80 percent of the files are done. At least three"
          + " agents and two leaders are killed. Files are submitted in five waves, each when the"
          + " previous wave is done.",
      "",
      "Exits with code 1 if a file was lost, indexed twice or has a wrong result, or if an agent"
          + " exited without being killed. Ctrl-C stops all processes of the demo.",
      "",
      "Examples:",
      "  caxton demo",
      "  caxton demo --input ~/photos --agents 10 --crash-every 500ms --seed 7 --out index.tsv",
      "  caxton demo --json | jq .outage_millis",
      "  caxton demo hundred --kill-at before-commit",
      "  caxton demo agents --agents 200 --seconds 120",
      "  caxton demo work --agents 12 --seconds 300",
      "  caxton demo apart"
    })
public final class DemoCommand implements AddedCommand, Callable<Integer> {
  private static final int AGENTS_MAX = 100;

  @Option(
      names = "--input",
      paramLabel = "DIR",
      description =
          "The folder to index. Symbolic links and folders named .git, target or .caxton are"
              + " skipped (default: Caxton's own source or installation folder).")
  private Path input;

  @Option(
      names = "--agents",
      paramLabel = "N",
      defaultValue = "6",
      description = "The number of agent processes, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int agents;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "The number of files that each agent processes concurrently (default: ${DEFAULT-VALUE}).")
  private int concurrency;

  @Option(
      names = "--crash-every",
      paramLabel = "DURATION",
      defaultValue = "2s",
      converter = DurationConverter.class,
      description = "The interval between kills, or 0 to kill nothing (default: ${DEFAULT-VALUE}).")
  private Duration crashEvery;

  @Option(
      names = "--work-millis",
      paramLabel = "N",
      description =
          "The simulated work per file in milliseconds (default: chosen so that all files take"
              + " about five seconds, and at most 1000, or 5000 for fewer than five files).")
  private Long workMillis;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The random seed that selects the agents to kill (default: random, shown in the report).")
  private Long seed;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "Write one tab-separated line per indexed file to FILE: path, SHA-256, attempts, agent"
              + " process id and fencing token.")
  private Path out;

  @Mixin private DemoOutput output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    check();
    if (!Files.exists(inputOrOwn())) {
      throw new CommandFailure(ExitCode.USAGE, "--input " + input + " does not exist", "");
    }
    InputFiles files = InputFiles.below(inputOrOwn());
    if (files.paths().isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "there is no file in " + files.root(), "Name a folder with --input.");
    }
    FilesReport report;
    try (Progress progress = Progress.of("indexed", files.paths().size())) {
      progress.say(
          "Input:   "
              + Text.plural(files.paths().size(), "file")
              + ", "
              + Text.bytes(files.bytes())
              + ", in "
              + files.root()
              + (files.skipped() > 0 ? "; " + files.skipped() + " could not be accessed" : ""));
      report = new FilesRun(options(), files).run(progress);
    }
    if (out != null) {
      List<String> lines = report.outcomes().stream().map(FileOutcome::line).toList();
      Files.write(out, lines);
    }
    return output.end(report);
  }

  private FilesOptions options() {
    return new FilesOptions(
        input,
        agents,
        concurrency,
        crashEvery,
        seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed,
        workMillis == null ? OptionalLong.empty() : OptionalLong.of(workMillis),
        output.keep());
  }

  private void check() throws IOException {
    Range.check("--agents", agents, 1, AGENTS_MAX);
    Range.check("--concurrency", concurrency, 1, 1_000);
    Range.check("--work-millis", workMillis == null ? 0 : workMillis, 0, 60_000);
    if (!crashEvery.isZero()) {
      Range.check("--crash-every in ms", crashEvery.toMillis(), 100, Integer.MAX_VALUE);
    }
    if (out != null && !Files.isDirectory(out.toAbsolutePath().getParent())) {
      throw new CommandFailure(
          ExitCode.USAGE, "the folder of --out " + out + " does not exist", "Create it first.");
    }
  }

  private Path inputOrOwn() {
    if (input == null) {
      input = Path.of(System.getenv().getOrDefault("CAXTON_HOME", "."));
    }
    return input;
  }
}
