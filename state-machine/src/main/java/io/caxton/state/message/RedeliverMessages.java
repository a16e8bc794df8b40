package io.caxton.state.message;

import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailKeys;
import io.caxton.state.conversation.Mailbox;
import io.caxton.state.conversation.MessageEntry;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.MessageId;
import io.caxton.v1.RedeliveredMessages;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** What was delivered to this epoch and is not listed waits again: it was lost on its way. */
final class RedeliverMessages {
  private final Replica replica;
  private final InboxStore inboxes;

  RedeliverMessages(Replica replica, InboxStore inboxes) {
    this.replica = replica;
    this.inboxes = inboxes;
  }

  Reply apply(io.caxton.v1.RedeliverMessages request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    Mailbox box = FleetMail.of(fleet).mailbox(request.getAgentId());
    Set<String> held = new HashSet<>();
    for (MessageId id : request.getHeldList()) {
      held.add(MailKeys.of(id.getConversationId(), id.getSeq()));
    }
    for (MessageEntry message : box.delivered()) {
      String key = MailKeys.of(message.conversation().id(), message.row().getSeq());
      if (!held.contains(key)) {
        inboxes.giveBack(message, 0, false);
      }
    }
    return Reply.newBuilder()
        .setRedeliverMessages(RedeliveredMessages.newBuilder().setWaiting(box.waiting()))
        .build();
  }
}
