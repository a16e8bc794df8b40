package io.caxton.client.cli.conversation;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.DeleteCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.DurationConverter;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationState;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.ListConversationsResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What an operator can do to conversations that their agents do not end. */
abstract class ConversationEnd extends DeleteCommand {
  @Option(
      names = "--agent",
      paramLabel = "ID",
      description = "Select conversations in which this agent participates.")
  private String agentId = "";

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description =
          "Select conversations with this label. Repeat the option to require several labels.")
  private Map<String, String> labels = Map.of();

  @Option(
      names = "--idle-for",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Select conversations that have had no new message for at least this long, such as 30d.")
  private Duration idleFor;

  private final ConversationState state;

  /**
   * @param state of those that it is for
   */
  ConversationEnd(String done, ConversationState state) {
    super("conversation", done);
    this.state = state;
  }

  @Override
  public final boolean isFiltered() {
    return !agentId.isEmpty() || !labels.isEmpty() || idleFor != null;
  }

  @Override
  public final List<String> find(CaxtonClient client) {
    ListConversationsRequest.Builder request =
        ListConversationsRequest.newBuilder()
            .setAgentId(agentId)
            .addAllLabels(Names.labels(labels))
            .addStates(state);
    return Pages.all(
            Integer.MAX_VALUE,
            page -> join(client.conversations().list(request.setPage(page).build())),
            response -> idle(response).toList(),
            ListConversationsResponse::getNextPageToken)
        .items()
        .stream()
        .map(Conversation::getId)
        .toList();
  }

  private Stream<Conversation> idle(ListConversationsResponse response) {
    long lastTick = response.getInfo().getTickMillis() - (idleFor == null ? 0 : idleFor.toMillis());
    return response.getConversationsList().stream()
        .filter(conversation -> conversation.getLastMessageTick() <= lastTick);
  }

  @Command(
      name = "close",
      description = {
        "Closes conversations so that they accept no new messages.",
        "Messages that were already sent are still delivered, but replies are no longer expected."
            + " Closed conversations expire automatically."
      },
      footer = {"", "Example:", "  caxton conversation close --idle-for 30d --yes"})
  static final class Close extends ConversationEnd {
    Close() {
      super("closed", ConversationState.CONVERSATION_STATE_OPEN);
    }

    @Override
    public CompletableFuture<?> delete(CaxtonClient client, String name) {
      return client.conversations().close(name);
    }
  }

  @Command(
      name = "delete",
      description = {
        "Permanently deletes closed conversations, including undelivered messages.",
        "Close an open conversation first with 'caxton conversation close'."
      },
      footer = {"", "Example:", "  caxton conversation delete order-17"})
  static final class Delete extends ConversationEnd {
    Delete() {
      super("deleted", ConversationState.CONVERSATION_STATE_CLOSED);
    }

    @Override
    public CompletableFuture<?> delete(CaxtonClient client, String name) {
      return client.conversations().delete(name);
    }
  }
}
