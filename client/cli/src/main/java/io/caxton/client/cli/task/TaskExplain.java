package io.caxton.client.cli.task;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.text.Envelope;
import io.caxton.text.Traceparent;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.Task;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = {
      "Explains why a task is waiting or running, without changing anything.",
      "Use it when a task seems stuck. The output shows what blocks the task, which agents are"
          + " eligible to run it, and when its next retry or timeout is due."
    },
    footer = {"", "Example:", "  caxton task explain order-17"})
final class TaskExplain extends ClientCommand {
  private static final int NAMED_MAX = 10;

  @Parameters(paramLabel = "ID", description = "The task's id.")
  private String id;

  @Override
  public int run(CaxtonClient client) {
    ExplainTaskResponse explained = join(client.tasks().explain(id, ListOptions.read(false)));
    print(() -> ProtoJson.of(explained), () -> text(explained));
    return ExitCode.OK;
  }

  static String text(ExplainTaskResponse explained) {
    Task task = explained.getTask();
    StringBuilder out = new StringBuilder();
    out.append(
        new Sheet()
            .line("id", task.getId())
            .line("queue", task.getQueue())
            .line("state", Names.of(task.getState()))
            .line("agent", task.getAgentId())
            .line("trace", Traceparent.traceId(task.getTraceparent()))
            .line("attempts left", explained.getAttemptsLeft())
            .line("next change", Names.wall(explained.getNextWallMillis()))
            .line("eligible agents", able(explained))
            .line(
                "waiting claims",
                explained.hasWaitingClaims() && task.getFinishedTick() == 0
                    ? ""
                        + explained.getWaitingClaims()
                        + " (requests from agents for a task from this queue)"
                    : ""));
    out.append('\n');
    explained
        .getRemarksList()
        .forEach(
            r ->
                out.append("- ")
                    .append(Envelope.shown(r.getText()).replaceAll("[\\p{Cc}&&[^\\n\\t]]", "?"))
                    .append('\n'));
    return out.append(new Sheet().traceback(task)).toString();
  }

  private static String able(ExplainTaskResponse explained) {
    if (explained.getAbleAgentsTotal() == 0) {
      return explained.getTask().getFinishedTick() == 0 ? "none" : "";
    }
    int named = Math.min(NAMED_MAX, explained.getAbleAgentsCount());
    long others = explained.getAbleAgentsTotal() - named;
    return String.join(", ", explained.getAbleAgentsList().subList(0, named))
        + (others == 0 ? "" : " and " + others + " others");
  }
}
