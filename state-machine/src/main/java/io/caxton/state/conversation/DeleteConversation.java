package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.DeleteConversationRequest;
import io.caxton.v1.DeleteConversationResponse;
import io.caxton.v1.Reply;

/** Forgets a closed conversation before its time; what waits in it first, so much a command. */
final class DeleteConversation {
  private static final int MESSAGES_MAX = 1_000;

  private final Replica replica;
  private final ConversationStore conversations;
  private final MailRouting mailRouting;

  DeleteConversation(Replica replica, ConversationStore conversations, MailRouting mailRouting) {
    this.replica = replica;
    this.conversations = conversations;
    this.mailRouting = mailRouting;
  }

  Reply apply(DeleteConversationRequest request) {
    String id = request.getConversationId();
    Fleet fleet = replica.fleets().get(request.getFleet());
    ConversationEntry conversation = fleet == null ? null : FleetMail.of(fleet).conversation(id);
    if (conversation == null) {
      return Refusals.reply(
          Refusals.notFound("conversation", Fleets.nameOf(request.getFleet()), id));
    }
    if (conversation.isOpen()) {
      return Refusals.reply(Refusals.inUse("conversation", id, "is open"));
    }
    int left = mailRouting.expireAll(conversation, MESSAGES_MAX);
    if (left == 0 && replica.progress().keepsFailedWork()) {
      left = conversations.deadMessages().dropSome(conversation, MESSAGES_MAX);
    }
    if (left == 0) {
      conversations.forget(conversation);
    }
    return Reply.newBuilder()
        .setDeleteConversation(
            DeleteConversationResponse.newBuilder().setApplied(replica.applied()).setLeft(left))
        .build();
  }
}
