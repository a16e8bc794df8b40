package io.caxton.client.cli.conversation;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListDeadMessagesRequest;
import io.caxton.v1.ListDeadMessagesResponse;
import io.caxton.v1.MessageId;
import io.caxton.v1.ReadOptions;
import picocli.CommandLine.Option;

/** Which of the messages that were put aside a command is about. */
final class DeadMessages {
  @Option(
      names = "--agent",
      paramLabel = "ID",
      description = "Select the dead-lettered messages that were sent to this agent.")
  private String agentId = "";

  @Option(
      names = "--conversation",
      paramLabel = "ID",
      description = "Select the dead-lettered messages in this conversation.")
  private String conversationId = "";

  boolean areChosen() {
    return !agentId.isEmpty() || !conversationId.isEmpty();
  }

  Pages.Items<InboxMessage> list(CaxtonClient client, int limit, ReadOptions read) {
    if (limit < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--limit is " + limit + ", must be at least 1", "");
    }
    ListDeadMessagesRequest.Builder request =
        ListDeadMessagesRequest.newBuilder()
            .setAgentId(agentId)
            .setConversationId(conversationId)
            .setRead(read);
    return Pages.all(
        limit,
        page -> ClientCommand.join(client.conversations().dead(request.setPage(page).build())),
        ListDeadMessagesResponse::getMessagesList,
        ListDeadMessagesResponse::getNextPageToken);
  }

  /** As it is typed: conversation#number. */
  static String name(InboxMessage message) {
    return name(id(message));
  }

  static String name(MessageId id) {
    return id.getConversationId() + "#" + id.getSeq();
  }

  static MessageId id(InboxMessage message) {
    return MessageId.newBuilder()
        .setConversationId(message.getConversationId())
        .setSeq(message.getSeq())
        .build();
  }

  static MessageId id(String name) {
    int at = name.lastIndexOf('#');
    try {
      long seq = Long.parseLong(name.substring(at + 1));
      if (at > 0 && seq > 0) {
        return MessageId.newBuilder().setConversationId(name.substring(0, at)).setSeq(seq).build();
      }
    } catch (NumberFormatException notANumber) {
      // Falls through to the refusal.
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "'" + name + "' is not a valid message id",
        "Use CONVERSATION#SEQ, such as order-17#3. 'caxton conversation dead' lists the ids.");
  }
}
