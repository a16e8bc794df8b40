package io.caxton.state.message;

import io.caxton.state.conversation.ConversationEntry;
import io.caxton.state.conversation.DeadMessages;
import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.MailKeys;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.MessageEntry;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.AckResult;
import io.caxton.v1.MessageId;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SettleDeadMessagesRequest;
import io.caxton.v1.SettleDeadMessagesRequest.Action;
import io.caxton.v1.SettleDeadMessagesResponse;
import java.util.Optional;

/** Puts messages that were put aside back into their inboxes, or drops them. */
final class SettleDeadMessages {
  private final Replica replica;
  private final DeadMessages deadMessages;
  private final MailRouting mailRouting;

  SettleDeadMessages(Replica replica, DeadMessages deadMessages, MailRouting mailRouting) {
    this.replica = replica;
    this.deadMessages = deadMessages;
    this.mailRouting = mailRouting;
  }

  Reply apply(SettleDeadMessagesRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    SettleDeadMessagesResponse.Builder response =
        SettleDeadMessagesResponse.newBuilder().setApplied(replica.applied());
    for (int i = 0; i < request.getMessagesCount() && replica.work().admits(i); i++) {
      MessageId id = request.getMessages(i);
      Optional<MessageEntry> dead = find(fleet, id);
      response.addResults(
          dead.isEmpty() ? refused(notDead(request, id)) : settle(dead.get(), request.getAction()));
    }
    return Reply.newBuilder().setSettleDeadMessages(response).build();
  }

  private static Optional<MessageEntry> find(Fleet fleet, MessageId id) {
    ConversationEntry conversation =
        fleet == null ? null : FleetMail.of(fleet).conversation(id.getConversationId());
    return conversation == null
        ? Optional.empty()
        : Optional.ofNullable(conversation.deadMessage(id.getSeq()));
  }

  private AckResult settle(MessageEntry dead, Action action) {
    if (action == Action.ACTION_DROP) {
      deadMessages.drop(dead);
      return HeldMessages.DONE;
    }
    if (dead.row().getToCapability().isEmpty()) {
      Fleet fleet = dead.conversation().fleet();
      String agentId = dead.row().getToAgent();
      if (!fleet.agents().contains(agentId)) {
        return refused(Refusals.notFound("agent", fleet.name(), agentId));
      }
      int max =
          replica.limits().conversations().directMessagesMaxAt(replica.progress().featureLevel());
      if (FleetMail.of(fleet).mailbox(agentId).load() >= max) {
        return refused(SendRules.inboxFull("agent", agentId, max));
      }
    }
    mailRouting.redeliver(dead);
    return HeldMessages.DONE;
  }

  private static AckResult refused(Refusal refusal) {
    return AckResult.newBuilder().setRefusal(refusal).build();
  }

  private static Refusal notDead(SettleDeadMessagesRequest request, MessageId id) {
    return Refusals.notFound(
        "dead message",
        Fleets.nameOf(request.getFleet()),
        MailKeys.of(id.getConversationId(), id.getSeq()));
  }
}
