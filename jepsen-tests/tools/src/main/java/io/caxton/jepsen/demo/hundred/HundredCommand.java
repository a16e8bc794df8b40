package io.caxton.jepsen.demo.hundred;

import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Progress;
import io.caxton.jepsen.demo.report.DemoOutput;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "hundred",
    mixinStandardHelpOptions = true,
    description = {
      "Checks that an agent counts exactly 100 messages, whichever step it is killed at.",
      "The demo sends 100 messages to a counting agent, kills it with SIGKILL at a chosen step, and"
          + " starts a new process with the same agent id. The final state must equal that of an"
          + " agent that never crashed."
    },
    footer = {
      "",
      "The three nodes and the agent are separate processes that stop when the demo exits.",
      "Exits with code 1 if a message was lost or counted twice, or if the final state differs.",
      "",
      "Examples:",
      "  caxton demo hundred --list",
      "  caxton demo hundred --kill-at commit-sent --seed 7 --json",
      "  caxton demo hundred --kill-leader"
    })
public final class HundredCommand implements Callable<Integer> {
  @Option(
      names = "--kill-at",
      paramLabel = "STEP",
      description =
          "The step at which to kill the agent, from --list (default: every step, each with its own"
              + " agent).")
  private String killAt;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "The random seed that selects how many messages the agent handles before it is killed"
              + " (default: random, shown in the report).")
  private Long seed;

  @Option(
      names = "--kill-leader",
      description = "Kill the cluster's leader together with the agent.")
  private boolean killLeader;

  @Option(names = "--list", description = "List the steps that --kill-at accepts, and exit.")
  private boolean list;

  @Mixin private DemoOutput output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (list) {
      list();
      return ExitCode.OK;
    }
    List<HundredStep> steps = killAt == null ? HundredStep.all() : List.of(HundredStep.of(killAt));
    HundredOptions options =
        new HundredOptions(
            steps,
            killLeader,
            seed == null ? ThreadLocalRandom.current().nextInt(1_000_000) : seed,
            output.keep());
    HundredReport report;
    try (Progress progress = Progress.of("agents", steps.size())) {
      report = HundredRun.run(options, progress);
    }
    return output.end(report);
  }

  private void list() {
    List<HundredStep> steps = HundredStep.all();
    output.print(
        Json.object(
            "steps",
            steps.stream()
                .map(step -> Json.object("step", step.word(), "what", step.what()))
                .toList()),
        steps.stream()
            .map(step -> String.format("%-20s %s", step.word(), step.what()))
            .collect(Collectors.joining("\n")));
  }
}
