package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.ExplainRecoveryResponse;
import io.caxton.v1.RecoveryRecord;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = {
      "Shows an agent's recovery plan and history, without changing anything.",
      "The output names the checkpoint and events that a recovery would use now, and anything that"
          + " would block it or slow it down."
    },
    footer = {"", "Example:", "  caxton agent explain worker-1 --schema order-state-3"})
final class AgentExplain extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      split = ",",
      description =
          "The checkpoint schema ids that the agent's code can read, separated by commas (default:"
              + " any schema).")
  private List<String> schemas = List.of();

  @Override
  public int run(CaxtonClient client) {
    ExplainRecoveryResponse explained =
        join(client.recoveries().explain(id, schemas, ListOptions.read(false)));
    print(() -> ProtoJson.of(explained), () -> text(explained));
    return ExitCode.OK;
  }

  static String text(ExplainRecoveryResponse explained) {
    if (!explained.hasAgent()) {
      return String.join("\n", explained.getRemarksList());
    }
    StringBuilder out = new StringBuilder();
    out.append(
        new Sheet()
            .line("id", explained.getAgent().getId())
            .line("state", Names.of(explained.getAgent().getState()))
            .line("epoch", explained.getAgent().getEpoch())
            .line("journal", journal(explained)));
    out.append("\nRecovery plan\n").append(plan(explained));
    if (explained.hasLast() && explained.getLast().getAttemptsTotal() > 0) {
      out.append("\nRecovery history\n").append(last(explained.getLast()));
    }
    if (explained.getRemarksCount() > 0) {
      out.append("\nRemarks\n");
      explained.getRemarksList().forEach(r -> out.append("- ").append(r).append('\n'));
    }
    return out.toString();
  }

  /** A refused recovery has no plan; the remarks name the reason. */
  private static String plan(ExplainRecoveryResponse explained) {
    if (explained.hasPlan()) {
      return PlanText.of(explained.getPlan());
    }
    return explained.getRemarksCount() > 0
        ? "Recovery would be rejected: see the remarks.\n"
        : "Recovery would be rejected.\n";
  }

  private static String journal(ExplainRecoveryResponse explained) {
    long first = explained.getJournal().getFirstSeq();
    long last = explained.getJournal().getLastSeq();
    return last == 0 || first > last
        ? "no events retained, last sequence number " + last
        : "events " + first + " to " + last + ", " + Text.bytes(explained.getJournal().getBytes());
  }

  private static Sheet last(RecoveryRecord last) {
    return new Sheet()
        .line("started", last.getAttemptsTotal())
        .line("committed", last.getRecoveredTotal())
        .line("failed", last.getFailedTotal())
        .line("failed in a row", last.getFailuresInRow())
        .line("last duration", last.getTookMillis() == 0 ? "" : Text.millis(last.getTookMillis()))
        .line("events applied", speed(last))
        .line("checkpoint used", last.getCheckpointVersion())
        .line("in progress", last.getCommittedTick() == 0 ? "yes, epoch " + last.getEpoch() : "")
        .line("suspect event", suspect(last))
        .line("quarantine", last.getQuarantine())
        .line("checkpoint fallbacks", last.getDataLossTotal());
  }

  private static String speed(RecoveryRecord last) {
    long events = last.getEventsApplied();
    return events == 0
        ? ""
        : Text.count(events)
            + " at "
            + Text.count(events * 1_000 / Math.max(1, last.getReplayMillis()))
            + "/s";
  }

  private static String suspect(RecoveryRecord last) {
    return last.getSuspectDeaths() == 0
        ? ""
        : last.getSuspectSeq()
            + ", "
            + Text.plural(last.getSuspectDeaths(), "failed replay")
            + " in a row";
  }
}
