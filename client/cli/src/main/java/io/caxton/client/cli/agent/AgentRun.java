package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.AttemptEnd;
import io.caxton.client.agent.StopReason;
import io.caxton.client.cli.agent.program.OrphanGuard;
import io.caxton.client.cli.agent.program.ProgramHandler;
import io.caxton.client.cli.agent.program.StopSignals;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Programs;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "run",
    description = "Runs an agent that starts a program for each task, until you press Ctrl-C.",
    footer = {
      "",
      "The program reads the task's payload from standard input and writes its result to standard"
          + " output: at most 1 MiB, or 256 MiB with --store. An exit code other than 0 fails the"
          + " attempt, and the last 1 KiB of standard error is recorded as the reason. The program"
          + " gets your environment, plus CAXTON_TASK_ID, CAXTON_TASK_QUEUE, CAXTON_TASK_ATTEMPT,"
          + " CAXTON_TASK_FLEET, CAXTON_TASK_FENCE and CAXTON_TASK_FAIRNESS_KEY.",
      "",
      "To choose the delay before the next attempt, write one of these lines to standard error and"
          + " exit with a code other than 0:",
      "  caxton-retry-after: 30s     the attempt counts as failed",
      "  caxton-release-after: 30s   the attempt does not count",
      "",
      "The program's exit ends the task and stops its background processes. When a task times out,"
          + " is cancelled or loses its lease, or when the agent is killed, all processes of the"
          + " task get SIGTERM and then SIGKILL.",
      "",
      "After Ctrl-C or SIGTERM, running tasks have --drain-time to finish. The rest are stopped and"
          + " returned to their queues without using up an attempt. A second Ctrl-C ends the wait.",
      "",
      "Examples:",
      "  caxton agent run -- tr a-z A-Z",
      "  caxton agent run --id resizer-1 --queue images --concurrency 4 -- ./resize.sh"
    })
final class AgentRun extends ClientCommand {
  private static final int CONCURRENCY_MAX = 1_000;
  private static final long POLL_MILLIS = 20;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "The agent's id, which no other running agent may have (default: cli-PID-RANDOM).")
  private String id;

  @Option(
      names = "--queue",
      paramLabel = "NAME",
      split = ",",
      description =
          "The queues to take tasks from, separated by commas and tried in order unless"
              + " --take-turns is given (default: the queue named 'default').")
  private List<String> queues = List.of("default");

  @Option(
      names = "--take-turns",
      description =
          "Take one task from each queue in turn. By default, a queue is served only when the"
              + " queues listed before it have no ready task.")
  private boolean takeTurns;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "The maximum number of tasks to run concurrently, from 1 to 1000 (default:"
              + " ${DEFAULT-VALUE}).")
  private int concurrency;

  @Option(
      names = "--drain-time",
      paramLabel = "DURATION",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description =
          "How long running tasks may continue after Ctrl-C or SIGTERM (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration drainTime;

  @Option(
      names = "--kill-after",
      paramLabel = "DURATION",
      defaultValue = "2s",
      converter = DurationConverter.class,
      description =
          "The time between SIGTERM and SIGKILL when a task is stopped (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration killAfter;

  @Parameters(
      paramLabel = "PROGRAM",
      arity = "1..*",
      description = "The program to run for each task, and its arguments. Put them after '--'.")
  private List<String> program;

  @Override
  public int run(CaxtonClient client) throws IOException, InterruptedException {
    Range.check("--concurrency", concurrency, 1, CONCURRENCY_MAX);
    if (!Programs.exists(
        program.getFirst(), System.getenv().getOrDefault("PATH", "/usr/bin:/bin"))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "cannot find an executable program named '" + program.getFirst() + "'",
          "Give the program's path, or a name on the PATH. To run a shell command, use: sh -c"
              + " 'COMMAND'.");
    }
    if (id == null) {
      // The process id alone is the same in every container.
      id = "cli-%d-%08x".formatted(ProcessHandle.current().pid(), new SecureRandom().nextInt());
    }
    StopSignals signals = new StopSignals();
    try (OrphanGuard guard = new OrphanGuard(killAfter)) {
      ProgramHandler handler =
          new ProgramHandler(program, client.fleet().name(), killAfter, guard, signals, err());
      try (Agent agent =
          Agent.builder(client)
              .id(id)
              .queues(queues.toArray(String[]::new))
              .takeTurns(takeTurns)
              .concurrency(concurrency)
              .closeGrace(Duration.ZERO)
              .handler(handler)
              .onAttemptEnd(this::log)
              .start()) {
        signals.listen();
        err().println("agent " + id + " waits for tasks; press Ctrl-C to stop it");
        try {
          return awaitEnd(agent, signals);
        } finally {
          // Closing the agent hands its tasks to others, so their processes must be gone first.
          handler.stopAll();
        }
      }
    }
  }

  private void log(AttemptEnd end) {
    String outcome =
        switch (end.kind()) {
          case COMPLETED -> "done";
          case FAILED -> "failed";
          case TIMED_OUT -> "timed out";
          case RELEASED -> "released";
          case CANCELLED -> "cancelled";
          case LOST -> "lost";
        };
    err()
        .println(
            end.taskId()
                + " "
                + outcome
                + (end.detail().isEmpty() ? "" : ", " + Text.oneLine(end.detail())));
  }

  private void drain(Agent agent, StopSignals signals) throws InterruptedException {
    agent.drain();
    int running = agent.stats().running();
    if (running > 0) {
      err()
          .printf(
              "agent %s waits up to %s for %s; press Ctrl-C again to stop now%n",
              id, Text.millis((double) drainTime.toMillis()), Text.plural(running, "running task"));
    }
    long began = System.nanoTime();
    while (agent.stats().held() > 0
        && !signals.repeated()
        && System.nanoTime() - began < drainTime.toNanos()) {
      Thread.sleep(POLL_MILLIS);
    }
  }

  private int awaitEnd(Agent agent, StopSignals signals) throws InterruptedException {
    CompletableFuture.anyOf(agent.stopped(), signals.exitCode()).join();
    if (signals.exitCode().isDone()) {
      drain(agent, signals);
      return signals.exitCode().join();
    }
    StopReason reason = agent.stopped().join();
    if (reason.kind() == StopReason.Kind.CLOSED) {
      return ExitCode.OK;
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "the agent " + id + " has stopped: " + reason.message(),
        reason.kind() == StopReason.Kind.STALE_EPOCH
            ? "Give each agent its own --id, or omit --id to get a unique one."
            : reason.kind() == StopReason.Kind.REFUSED
                ? "Fix the cause before you restart the agent."
                : "Run the command again to restart the agent.");
  }
}
