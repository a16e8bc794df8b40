package io.caxton.client.cli;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Lists the demos and benchmarks in the help when their jars are not on the class path. */
abstract class ToolCommands implements Callable<Integer> {
  @Override
  public Integer call() {
    throw new CommandFailure(
        ExitCode.USAGE,
        "the demos and benchmarks are not on the class path",
        "Run this command through bin/caxton.");
  }

  @Command(
      name = "demo",
      description =
          "Runs agents on a real cluster while agents and leaders are killed, and checks the"
              + " result.",
      footer = {"", "For its options, run: caxton demo --help"})
  static final class Demo extends ToolCommands {}

  @Command(
      name = "bench",
      description = "Measures the throughput and latency of a cluster.",
      footer = {"", "For its options, run: caxton bench --help"})
  static final class Bench extends ToolCommands {}
}
