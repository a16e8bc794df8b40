package io.caxton.client.cli.conversation;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.InboxMessage;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "dead",
    description = {
      "Lists dead-lettered messages, oldest first.",
      "A message is dead-lettered when its recipient repeatedly fails to handle it. Use 'caxton"
          + " conversation history' to read the message and 'caxton conversation redeliver' to"
          + " retry it."
    },
    footer = {"", "Example:", "  caxton conversation dead --agent worker-1"})
final class ConversationDead extends ClientCommand {
  private static final int FAILURE_CHARACTERS_SHOWN = 100;

  @Mixin private DeadMessages dead;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The maximum number of results to list (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
  private boolean stale;

  @Override
  public int run(CaxtonClient client) {
    Pages.Items<InboxMessage> messages = dead.list(client, limit, ListOptions.read(stale));
    print(
        () -> messages.object("messages"),
        () ->
            messages.items().isEmpty()
                ? "no dead messages"
                : table(messages.items()) + messages.note());
    return ExitCode.OK;
  }

  /** Also of messages that failed and are tried again. */
  static Table table(List<InboxMessage> messages) {
    Table table = new Table("MESSAGE", "AGENT", ">FAILURES", "STATE", "LAST FAILURE");
    for (InboxMessage message : messages) {
      String failure = Text.oneLine(message.getFailure());
      table.row(
          DeadMessages.name(message),
          message.getToAgent(),
          message.getFailures(),
          message.getDeadTick() == 0 ? "retrying" : "dead",
          failure.length() <= FAILURE_CHARACTERS_SHOWN
              ? failure
              : failure.substring(0, FAILURE_CHARACTERS_SHOWN) + "…");
    }
    return table;
  }
}
