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
    description =
        "Sends 100 messages to an agent that counts them, kills the agent with SIGKILL at one step"
            + " of its loop, starts a new process under its id, and compares: exactly 100 counted,"
            + " and the state of an agent that nobody killed.",
    footer = {
      "",
      "Three servers, a sender and the agent are real processes and end with the command.",
      "Exit code 1 if a message was lost or counted twice, or the state differs.",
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
      description = "Where the agent is killed (default: every step, an agent each).")
  private String killAt;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Chooses after how many messages it dies (default: a random one, printed).")
  private Long seed;

  @Option(names = "--kill-leader", description = "Kill the leader at the same moment.")
  private boolean killLeader;

  @Option(names = "--list", description = "List the steps, and do nothing.")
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
