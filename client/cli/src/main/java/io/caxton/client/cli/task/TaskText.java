package io.caxton.client.cli.task;

import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.text.Traceparent;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.ParkedResult;
import io.caxton.v1.RepairedEntry;
import io.caxton.v1.Task;
import java.util.List;

/** Tasks as people read them. */
public final class TaskText {
  private TaskText() {}

  public static Table table(List<Task> tasks) {
    Table table = new Table("ID", "QUEUE", "STATE", ">ATTEMPT", ">FENCE", "AGENT", "SUBMITTED");
    for (Task task : tasks) {
      table.row(
          task.getId(),
          task.getQueue(),
          state(task),
          task.getAttempt(),
          task.getFence(),
          task.getAgentId(),
          Names.wall(task.getSubmittedWallMillis()));
    }
    return table;
  }

  public static Sheet sheet(Task task) {
    Sheet sheet =
        new Sheet()
            .line("id", task.getId())
            .line("queue", task.getQueue())
            .line("state", state(task))
            .line("attempt", task.getAttempt())
            .line(
                "attempts used",
                Math.max(0, task.getAttemptsCharged() - task.getAttemptsForgiven()))
            .line("agent", task.getAgentId())
            .line("epoch", task.getAgentEpoch())
            .line("fence", task.getFence())
            .line("priority", task.getPriority())
            .line("labels", Names.labels(task.getLabelsList()))
            .line("payload", Names.bytes(task.getPayload()))
            .line("result", Names.bytes(task.getResult()))
            .line("submitted", Names.wall(task.getSubmittedWallMillis()))
            .line("parent", task.getLineage().getParentTaskId())
            .line("root", task.getLineage().getRootTaskId())
            .line("due", Names.wall(task.getDueWallMillis()))
            .line("deadline", Names.wall(task.getDeadlineWallMillis()))
            .retry(task.getRetry())
            .duration("attempt timeout", task.getAttemptTimeoutMillis())
            .line("progress", task.getProgress())
            .line("ordering key", task.getOrderingKey())
            .line("fairness key", task.getFairnessKey())
            .line("version", task.getVersion())
            .line(
                "continued",
                task.getContinuations() == 0 ? "" : Text.plural(task.getContinuations(), "time"))
            .line("capability", task.getCapability())
            .line(
                "redriven from",
                task.getRedrivenFrom().equals(task.getId()) ? "" : task.getRedrivenFrom())
            .line("redriven to", task.getRedrivenTo())
            .line("saga", task.getSagaId())
            .line("trace", Traceparent.traceId(task.getTraceparent()))
            .line("undoes", task.getCompensatesTaskId())
            .line("undone by", task.getCompensationTaskId())
            .line(
                "held",
                task.getHeldTick() == 0 ? "" : "until an operator runs 'caxton saga resolve'")
            .line("revision", task.getRevision());
    for (FailedAttempt failed : task.getFailuresList()) {
      sheet.line(
          "failure " + failed.getAttempt(),
          failed.getCause()
              + (failed.getAgentId().isEmpty() ? "" : " on agent " + failed.getAgentId())
              + (failed.getMessage().isEmpty() ? "" : ": " + failed.getMessage()));
    }
    for (ParkedResult parked : task.getParkedList()) {
      sheet.line(
          "late result " + parked.getFence(),
          "by " + parked.getAgentId() + ": " + Names.bytes(parked.getResult()));
    }
    return sheet.traceback(task);
  }

  public static String state(Task task) {
    return Names.of(task.getState()) + (task.hasPause() ? " (paused)" : "");
  }

  /** What a resume does with the failures of these previewed tasks; empty if they have none. */
  static String repairs(List<Task> tasks) {
    Table table = new Table("RUN", "KEY", "KIND", "RUNS AGAIN", "WHY");
    List<RepairedEntry> entries =
        tasks.stream()
            .flatMap(task -> task.getRepair().getEntriesList().stream())
            .distinct()
            .toList();
    entries.forEach(
        entry ->
            table.row(
                entry.getTaskId(),
                entry.getKey(),
                entry.getKind(),
                entry.getRunsAgain() ? "yes" : "no",
                entry.getReason()));
    StringBuilder text = new StringBuilder(entries.isEmpty() ? "" : "\n" + table + "\n");
    for (Task task : tasks) {
      if (task.getRepair().getTruncated()) {
        text.append(task.getId()).append("  Further entries are not shown.\n");
      } else if (!task.getRepair().getRejection().isEmpty()) {
        text.append(task.getId()).append("  ").append(task.getRepair().getRejection()).append('\n');
      }
    }
    return text.toString();
  }
}
