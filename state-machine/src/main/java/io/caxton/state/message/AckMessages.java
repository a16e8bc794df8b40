package io.caxton.state.message;

import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.MessageEntry;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.AckMessagesRequest;
import io.caxton.v1.AckMessagesResponse;
import io.caxton.v1.AckResult;
import io.caxton.v1.MessageId;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Optional;

/**
 * The agent has done with messages: they leave its inbox. Also one that was delivered to an earlier
 * epoch only: the newest instance may know that its step is done.
 */
final class AckMessages {
  private final Replica replica;
  private final MailRouting mailRouting;

  AckMessages(Replica replica, MailRouting mailRouting) {
    this.replica = replica;
    this.mailRouting = mailRouting;
  }

  Reply apply(AckMessagesRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    AckMessagesResponse.Builder response =
        AckMessagesResponse.newBuilder().setApplied(replica.applied());
    for (int i = 0; i < request.getMessagesCount() && replica.work().admits(i); i++) {
      response.addResults(ack(fleet, request.getAgentId(), request.getMessages(i)));
    }
    return Reply.newBuilder().setAckMessages(response).build();
  }

  private AckResult ack(Fleet fleet, String agentId, MessageId id) {
    Optional<MessageEntry> message = HeldMessages.find(fleet, agentId, id);
    if (message.isEmpty()) {
      return HeldMessages.absent(fleet, agentId, id);
    }
    mailRouting.ack(message.get());
    return HeldMessages.DONE;
  }
}
