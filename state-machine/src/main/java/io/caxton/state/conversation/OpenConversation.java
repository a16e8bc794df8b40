package io.caxton.state.conversation;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.label.Labels;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationState;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.OpenConversationResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Optional;

/** Begins a conversation; with an id of its own, opening it again gives the one that is there. */
final class OpenConversation {
  private final Replica replica;
  private final ConversationStore conversations;

  OpenConversation(Replica replica, ConversationStore conversations) {
    this.replica = replica;
    this.conversations = conversations;
  }

  Reply apply(OpenConversationRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    ConversationEntry existing =
        request.getConversationId().isEmpty()
            ? null
            : FleetMail.of(fleet).conversation(request.getConversationId());
    if (existing != null) {
      return isSame(existing.row(), request)
          ? opened(existing)
          : Refusals.reply(alreadyExists(existing.row()));
    }
    int max =
        replica.limits().conversations().conversationsMaxAt(replica.progress().featureLevel());
    if (fleet.conversations().size() >= max) {
      return Refusals.reply(Refusals.limit("conversations", max));
    }
    return opened(conversations.open(fleet, conversation(fleet, request)));
  }

  private Conversation conversation(Fleet fleet, OpenConversationRequest request) {
    long position = replica.progress().position();
    return Conversation.newBuilder()
        .setId(id(fleet, request))
        .setState(ConversationState.CONVERSATION_STATE_OPEN)
        .setAgentId(request.getAgentId())
        .setTopic(request.getTopic())
        .addAllLabels(Labels.sorted(request.getLabelsList()))
        .addParticipants(request.getAgentId())
        .setFirstSeq(1)
        .setOpenedPosition(position)
        .setRevision(position)
        .setIdleTimeoutMillis(request.getIdleTimeoutMillis())
        .setRetentionMillis(request.getRetentionMillis())
        .setLastMessageTick(replica.progress().tick())
        .setStreamId(replica.progress().nextOrder())
        .build();
  }

  private String id(Fleet fleet, OpenConversationRequest request) {
    if (!request.getConversationId().isEmpty()) {
      return request.getConversationId();
    }
    String id = "c-" + replica.progress().position();
    while (FleetMail.of(fleet).conversation(id) != null) {
      id += "x"; // A caller took the very id that was this one's turn.
    }
    return id;
  }

  private static boolean isSame(Conversation row, OpenConversationRequest request) {
    return row.getAgentId().equals(request.getAgentId())
        && row.getTopic().equals(request.getTopic())
        && row.getLabelsList().equals(Labels.sorted(request.getLabelsList()))
        && row.getIdleTimeoutMillis() == request.getIdleTimeoutMillis()
        && row.getRetentionMillis() == request.getRetentionMillis();
  }

  private Reply opened(ConversationEntry conversation) {
    return Reply.newBuilder()
        .setOpenConversation(
            OpenConversationResponse.newBuilder()
                .setApplied(replica.applied())
                .setConversation(conversation.row()))
        .build();
  }

  private static Refusal alreadyExists(Conversation row) {
    return Refusals.of(
        ErrorReason.ALREADY_EXISTS,
        "conversation \""
            + row.getId()
            + "\" exists with other content, opened by \""
            + row.getAgentId()
            + '"',
        "state",
        row.getState().name());
  }
}
