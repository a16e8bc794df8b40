package io.caxton.client.cli.agent;

import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.Text;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.Obligation;
import io.caxton.v1.PlannedTask;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.SkippedCheckpoint;
import java.util.List;
import java.util.function.Function;

/** A recovery's plan as people read it. */
final class PlanText {
  private static final int SHOWN_MAX = 10;

  private PlanText() {}

  static String of(RecoveryPlan plan) {
    Sheet sheet =
        new Sheet()
            .line("as of position", plan.getPosition())
            .line("checkpoint", checkpoint(plan))
            .line("events to apply", events(plan))
            .line(
                "skipped events", plan.getSkippedSeqsCount() == 0 ? "" : plan.getSkippedSeqsList())
            .line("crash tracing", careful(plan))
            .line("messages in the inbox", plan.getInboxMessages())
            .line("open conversations", plan.getConversationsTotal())
            .line("replies owed", plan.getOwesTotal())
            .line("replies awaited", plan.getOwedTotal())
            .line("unfinished tasks", plan.getTasksCount())
            .line("estimated duration", Text.millis(plan.getEstimatedMillis()));
    for (SkippedCheckpoint skipped : plan.getSkippedCheckpointsList()) {
      sheet.line("skipped checkpoint " + skipped.getVersion(), skipped.getCause());
    }
    StringBuilder out = new StringBuilder(sheet.toString());
    some(out, plan.getTasksList(), PlanText::task);
    some(out, plan.getOwesList(), o -> "owes a reply to " + obligation(o, o.getCreditor()));
    some(out, plan.getOwedList(), o -> "awaits a reply from " + obligation(o, o.getDebtor()));
    return out.toString();
  }

  private static String checkpoint(RecoveryPlan plan) {
    if (!plan.hasCheckpoint()) {
      return "none (replay starts from the empty state)";
    }
    Checkpoint checkpoint = plan.getCheckpoint();
    return "version "
        + checkpoint.getVersion()
        + ", covers events up to "
        + checkpoint.getCoversSeq()
        + ", "
        + Text.bytes(size(checkpoint))
        + ", schema "
        + checkpoint.getSchemaId();
  }

  static long size(Checkpoint checkpoint) {
    return checkpoint.hasReference()
        ? checkpoint.getReference().getSizeBytes()
        : checkpoint.getSizeBytes();
  }

  private static String events(RecoveryPlan plan) {
    long count = plan.getLastSeq() - plan.getFromSeq() + 1;
    return count <= 0
        ? "none"
        : Text.count(count)
            + " ("
            + plan.getFromSeq()
            + " to "
            + plan.getLastSeq()
            + ", "
            + Text.bytes(plan.getReplayBytes())
            + ")";
  }

  private static String careful(RecoveryPlan plan) {
    return plan.getCareful()
        ? "on: the agent crashed during its last recovery, so it reports its progress after event "
            + plan.getCarefulAfterSeq()
            + " to identify the event that causes the crash"
        : "";
  }

  private static String task(PlannedTask task) {
    String fate =
        switch (task.getFate()) {
          case FATE_RETRIED -> "returns to its queue";
          case FATE_DEAD -> "is DEAD because it has no attempts left";
          case FATE_HELD -> "is held until an operator runs 'caxton saga resolve'";
          case FATE_UNSPECIFIED, UNRECOGNIZED -> "?";
        };
    return "task "
        + task.getTaskId()
        + " in queue "
        + task.getQueue()
        + " "
        + fate
        + ", "
        + Text.plural(task.getAttemptsCharged(), "attempt")
        + " used";
  }

  private static String obligation(Obligation obligation, String other) {
    return (other.isEmpty() ? "an agent that is not assigned yet" : other)
        + ": "
        + obligation.getConversationId()
        + "#"
        + obligation.getSeq()
        + " ("
        + obligation.getReplyWith()
        + ")";
  }

  private static <T> void some(StringBuilder out, List<T> items, Function<T, String> line) {
    items.stream()
        .limit(SHOWN_MAX)
        .forEach(item -> out.append("- ").append(Text.oneLine(line.apply(item))).append('\n'));
    if (items.size() > SHOWN_MAX) {
      out.append("- … and ")
          .append(items.size() - SHOWN_MAX)
          .append(" more (use --json to list them)\n");
    }
  }
}
