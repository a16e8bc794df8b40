package io.caxton.client.cli.conversation;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.v1.Conversation;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.ListConversationsResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "conversation",
    mixinStandardHelpOptions = true,
    description = {
      "Inspects and sends messages between agents.",
      "A conversation is a durable, ordered sequence of messages. Each message stays in its"
          + " recipient's inbox until the recipient acknowledges it."
    },
    subcommands = {
      ConversationCommand.ListAll.class,
      ConversationCommand.Get.class,
      ConversationHistory.class,
      ConversationPending.class,
      ConversationDead.class,
      ConversationSettle.Redeliver.class,
      ConversationSettle.Drop.class,
      ConversationSend.class,
      ConversationEnd.Close.class,
      ConversationEnd.Delete.class
    })
public final class ConversationCommand {
  @Command(
      name = "list",
      description = "Lists conversations, sorted by id.",
      footer = {"", "Example:", "  caxton conversation list --agent worker-1 --state open"})
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;

    @Option(
        names = "--agent",
        paramLabel = "ID",
        description = "List only conversations in which this agent participates.")
    private String agentId = "";

    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        description =
            "List only conversations in these comma-separated states: open, closed (default:"
                + " both).")
    private List<String> states = List.of();

    @Override
    public int run(CaxtonClient client) {
      ListConversationsRequest.Builder request =
          ListConversationsRequest.newBuilder()
              .setAgentId(agentId)
              .addAllStates(Names.conversationStates(states))
              .addAllLabels(list.labels())
              .setRead(list.read());
      Pages.Items<Conversation> conversations =
          Pages.all(
              list.limit(),
              page -> join(client.conversations().list(request.setPage(page).build())),
              ListConversationsResponse::getConversationsList,
              ListConversationsResponse::getNextPageToken);
      print(
          () -> conversations.object("conversations"),
          () ->
              conversations.items().isEmpty()
                  ? "no conversations"
                  : table(conversations.items()) + conversations.note());
      return ExitCode.OK;
    }

    private static Table table(List<Conversation> conversations) {
      Table table = new Table("ID", "STATE", ">MESSAGES", "OPENED BY", "PARTICIPANTS", "TOPIC");
      for (Conversation conversation : conversations) {
        table.row(
            conversation.getId(),
            Names.of(conversation.getState()),
            conversation.getLastSeq(),
            conversation.getAgentId(),
            String.join(",", conversation.getParticipantsList()),
            conversation.getTopic());
      }
      return table;
    }
  }

  @Command(
      name = "get",
      description = "Shows a conversation's state, participants and number of messages.")
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The conversation's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Conversation conversation =
          join(client.conversations().get(id, ListOptions.read(false))).getConversation();
      print(() -> ProtoJson.of(conversation), () -> sheet(conversation));
      return ExitCode.OK;
    }

    private static Sheet sheet(Conversation conversation) {
      return new Sheet()
          .line("id", conversation.getId())
          .line("state", Names.of(conversation.getState()))
          .line("topic", conversation.getTopic())
          .line("opened by", conversation.getAgentId())
          .line("participants", String.join(",", conversation.getParticipantsList()))
          .line("labels", Names.labels(conversation.getLabelsList()))
          .line("messages", conversation.getLastSeq())
          .line("oldest retained message", conversation.getFirstSeq())
          .line("idle timeout millis", conversation.getIdleTimeoutMillis())
          .line("opened at position", conversation.getOpenedPosition())
          .line("revision", conversation.getRevision());
    }
  }
}
