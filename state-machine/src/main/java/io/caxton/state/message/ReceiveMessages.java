package io.caxton.state.message;

import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.Mailbox;
import io.caxton.state.conversation.MessageEntry;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Message;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.ReceiveMessagesResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Optional;

/**
 * Delivers what waits in an inbox, in its order. The reply names the messages only; their contents
 * are read from where they are kept, by whoever answers.
 */
final class ReceiveMessages {
  /** Expired messages that one receive ends on its way; the sweeper ends the others. */
  private static final int EXPIRED_MAX = 1_000;

  private final Replica replica;
  private final InboxStore inboxes;
  private final MailRouting mailRouting;

  ReceiveMessages(Replica replica, InboxStore inboxes, MailRouting mailRouting) {
    this.replica = replica;
    this.inboxes = inboxes;
    this.mailRouting = mailRouting;
  }

  Reply apply(ReceiveMessagesRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    ReceiveMessagesResponse.Builder response =
        ReceiveMessagesResponse.newBuilder().setApplied(replica.applied());
    if (FleetMail.of(fleet).hasMailbox(request.getAgentId())
        && !replica.progress().restoreTerms().getPaused()) {
      deliver(FleetMail.of(fleet).mailbox(request.getAgentId()), request, response);
    }
    return Reply.newBuilder().setReceiveMessages(response).build();
  }

  private void deliver(
      Mailbox box, ReceiveMessagesRequest request, ReceiveMessagesResponse.Builder into) {
    MessageBudget budget = new MessageBudget();
    int left = Math.max(1, request.getMaxMessages());
    int expired = 0;
    while (left > 0 && !budget.isSpent() && expired < EXPIRED_MAX) {
      MessageEntry message = box.firstReady(replica.progress().featureLevel());
      if (message == null) {
        return;
      }
      if (message.isExpired(replica.progress().tick())) {
        mailRouting.expire(message);
        expired++;
      } else {
        inboxes.deliver(message, request.getEpoch());
        replica.output().addDelivered(message.conversation().row().getStreamId());
        into.addMessages(named(message.row()));
        budget.spend(message.row());
        left--;
      }
    }
  }

  private static Message named(InboxMessage row) {
    return Message.newBuilder()
        .setConversationId(row.getConversationId())
        .setSeq(row.getSeq())
        .setDeliveryCount(row.getDeliveryCount())
        .build();
  }
}
