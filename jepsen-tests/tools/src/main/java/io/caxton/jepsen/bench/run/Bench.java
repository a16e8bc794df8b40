package io.caxton.jepsen.bench.run;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** What all benchmarks share: their options, and how they end. */
@Command(mixinStandardHelpOptions = true)
public abstract class Bench implements Callable<Integer> {
  @Mixin protected BenchOptions options;
  @Spec private CommandSpec spec;

  /** For people, while it runs. */
  public final void say(String line) {
    System.err.println(line);
  }

  /** For those of events: what would mean nothing is not ignored. */
  public final void refusePayloadBytes() {
    if (spec.commandLine().getParseResult().hasMatchedOption("--payload-bytes")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--payload-bytes is for tasks, and this benchmark has none",
          "Use --event-bytes to set the size of events.");
    }
  }

  /** Prints the report; gives the exit code. */
  public final int print(BenchReport report, List<Stored> stored) {
    return print(report, report.text(), stored);
  }

  /** Prints the report as JSON or as the given text, and returns the exit code. */
  public final int print(BenchReport report, String text, List<Stored> stored) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(options.json ? report.json() : text);
    out.flush();
    int exitCode = ExitCode.OK;
    for (Stored one : stored) {
      if (one.differs()) {
        say(
            "caxton: "
                + one.acked()
                + " "
                + one.what()
                + " were acknowledged, but the cluster holds "
                + one.stored());
        exitCode = ExitCode.FAILED;
      }
    }
    return exitCode;
  }
}
