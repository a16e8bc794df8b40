package io.caxton.client.cli.conversation;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.ListObligationsResponse;
import io.caxton.v1.Obligation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "pending",
    description = {
      "Shows an agent's outstanding replies and failed messages, oldest first.",
      "The output lists the replies that the agent must still send, the replies that it is waiting"
          + " for, and the messages that it failed to handle."
    },
    footer = {"", "Example:", "  caxton conversation pending worker-1"})
final class ConversationPending extends ClientCommand {
  @Parameters(paramLabel = "AGENT", description = "The agent's id.")
  private String agentId;

  @Override
  public int run(CaxtonClient client) {
    ListObligationsResponse pending =
        join(client.conversations().obligations(agentId, ListOptions.read(false)));
    print(() -> ProtoJson.of(pending), () -> text(pending));
    return ExitCode.OK;
  }

  static String text(ListObligationsResponse pending) {
    String owed =
        pending.getOwesTotal() + pending.getOwedTotal() == 0
            ? "no outstanding replies\n"
            : owed(pending);
    if (pending.getFailedTotal() == 0) {
      return owed;
    }
    long left = pending.getFailedTotal() - pending.getFailedCount();
    return owed
        + "\nMessages that the agent failed to handle\n"
        + ConversationDead.table(pending.getFailedList())
        + (left > 0 ? "… and " + left + " more\n" : "");
  }

  private static String owed(ListObligationsResponse pending) {
    long tick = pending.getInfo().getTickMillis();
    Table table =
        new Table("REPLY", "AGENT", "CONVERSATION", ">MESSAGE", "REPLY WITH", "SINCE", "DUE");
    pending.getOwesList().forEach(o -> row(table, "owed to", o.getCreditor(), o, tick));
    pending.getOwedList().forEach(o -> row(table, "awaited from", o.getDebtor(), o, tick));
    long left =
        pending.getOwesTotal()
            + pending.getOwedTotal()
            - pending.getOwesCount()
            - pending.getOwedCount();
    return table + (left > 0 ? "… and " + left + " more\n" : "");
  }

  private static void row(Table table, String who, String whom, Obligation owed, long tick) {
    table.row(
        who,
        whom.isEmpty() ? "(not assigned yet)" : whom,
        owed.getConversationId(),
        owed.getSeq(),
        owed.getReplyWith(),
        Text.millis(Math.max(0, tick - owed.getSinceTick())) + " ago",
        due(owed.getReplyByTick(), tick));
  }

  private static String due(long dueTick, long tick) {
    if (dueTick == 0) {
      return "never";
    }
    return dueTick <= tick ? "now" : "in " + Text.millis(dueTick - tick);
  }
}
