package io.caxton.state.message;

import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.MessageEntry;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.MessageId;
import io.caxton.v1.NackMessagesRequest;
import io.caxton.v1.NackMessagesResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Optional;

/**
 * Delivered messages go back into the inbox, to come again in their old place; one whose handling
 * failed too often is put aside.
 */
final class NackMessages {
  private static final int FAILURES_MAX = 10;

  private final Replica replica;
  private final InboxStore inboxes;
  private final MailRouting mailRouting;

  NackMessages(Replica replica, InboxStore inboxes, MailRouting mailRouting) {
    this.replica = replica;
    this.inboxes = inboxes;
    this.mailRouting = mailRouting;
  }

  Reply apply(NackMessagesRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    NackMessagesResponse.Builder response =
        NackMessagesResponse.newBuilder().setApplied(replica.applied());
    int delayMillis = request.getDelayMillis();
    for (int i = 0; i < request.getMessagesCount(); i++) {
      MessageId id = request.getMessages(i);
      Optional<MessageEntry> message = HeldMessages.find(fleet, request.getAgentId(), id);
      if (message.isEmpty()) {
        response.addResults(HeldMessages.absent(fleet, request.getAgentId(), id));
      } else if (!message.get().isDelivered()) {
        response.addResults(HeldMessages.NOTHING_LEFT);
      } else {
        if (i == 0 && countsFailures(request) && failed(message.get(), request)) {
          // Nothing is left that the others would have to wait behind.
          delayMillis = 0;
          response.setFirstIsDead(true);
        } else {
          inboxes.giveBack(
              message.get(), delayMillis, delayMillis == 0 && request.getFailure().isEmpty());
        }
        response.addResults(HeldMessages.DONE);
      }
    }
    return Reply.newBuilder().setNackMessages(response).build();
  }

  private boolean countsFailures(NackMessagesRequest request) {
    return !request.getFailure().isEmpty()
        && replica.progress().featureLevel() >= FeatureLevel.UPKEEP;
  }

  /** Counts it; true if the message was put aside and need not be given back. */
  private boolean failed(MessageEntry message, NackMessagesRequest request) {
    InboxMessage failed =
        message.row().toBuilder()
            .setFailures(message.row().getFailures() + 1)
            .setFailure(request.getFailure())
            .build();
    int max = request.getFailuresMax() == 0 ? FAILURES_MAX : request.getFailuresMax();
    if (failed.getFailures() < max) {
      inboxes.amend(message, failed);
      return false;
    }
    mailRouting.putAside(message, failed);
    return true;
  }
}
