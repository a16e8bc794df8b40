package io.caxton.state.message;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.NewMessage;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SendMessagesResponse;
import io.caxton.v1.SendResult;
import java.util.Optional;

/** Sends messages one after the other; a refused one leaves the others. */
final class SendMessages {
  private final Replica replica;
  private final SendRules sending;

  SendMessages(Replica replica, SendRules sending) {
    this.replica = replica;
    this.sending = sending;
  }

  Reply apply(SendMessagesRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    SendMessagesResponse.Builder response =
        SendMessagesResponse.newBuilder().setApplied(replica.applied());
    for (int i = 0; i < request.getMessagesCount() && replica.work().admits(i); i++) {
      response.addResults(send(fleet, request.getAgentId(), request.getMessages(i)));
    }
    return Reply.newBuilder().setSendMessages(response).build();
  }

  private SendResult send(Fleet fleet, String sender, NewMessage message) {
    return switch (sending.decide(fleet, sender, message, PlannedSends.NOTHING)) {
      case SendRules.Refused(Refusal refusal) ->
          SendResult.newBuilder().setRefusal(refusal).build();
      case SendRules.Goes goes ->
          SendResult.newBuilder().setSent(sending.send(sender, message, goes)).build();
    };
  }
}
