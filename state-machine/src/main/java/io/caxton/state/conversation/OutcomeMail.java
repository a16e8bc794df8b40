package io.caxton.state.conversation;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationState;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Message;
import io.caxton.v1.Performative;
import io.caxton.v1.Question;
import io.caxton.v1.Refusal;
import java.util.Optional;

/** Tells an agent what came of a task, a group or a question, in a conversation of its own. */
public final class OutcomeMail {
  static final String PREFIX = "outcomes/";
  private static final long IDLE_MILLIS = 86_400_000;

  private final Replica replica;
  private final ConversationStore conversations;
  private final InboxStore inboxes;

  public OutcomeMail(Replica replica, ConversationStore conversations, InboxStore inboxes) {
    this.replica = replica;
    this.conversations = conversations;
    this.inboxes = inboxes;
  }

  /** Empty if the agent is known, or none is named. */
  public static Optional<Refusal> check(Fleet fleet, String agentId) {
    return agentId.isEmpty() || fleet.agents().contains(agentId)
        ? Optional.empty()
        : Optional.of(Refusals.notFound("agent", fleet.name(), agentId));
  }

  /**
   * Whatever the bounds: what it is about was admitted. Gives its key; "" if there is no such
   * agent.
   */
  public String send(Fleet fleet, String agentId, Performative how, String about, ByteString body) {
    // A task or group that is named after a restricted question must not pass for its answer.
    Question namesake = agentId.isEmpty() ? null : fleet.table(FleetTable.QUESTIONS).get(about);
    boolean ambiguous =
        namesake != null
            && namesake.getAsked().getApproversCount() > 0
            && namesake.getAnswerTo().equals(agentId);
    return sendAnswer(fleet, agentId, how, ambiguous ? "outcome of " + about : about, body);
  }

  /** The same for the outcome of a question. */
  public String sendAnswer(
      Fleet fleet, String agentId, Performative how, String about, ByteString body) {
    if (!fleet.agents().contains(agentId)) {
      return "";
    }
    ConversationEntry conversation = conversation(fleet, agentId);
    Message told =
        conversations.append(
            conversation,
            Message.newBuilder()
                .setToAgent(agentId)
                .setPerformative(how)
                .setInReplyTo(about)
                .setBody(body));
    inboxes.add(
        conversation,
        InboxMessage.newBuilder()
            .setConversationId(told.getConversationId())
            .setSeq(told.getSeq())
            .setToAgent(agentId)
            .setOrder(replica.progress().nextOrder())
            .setBytes(told.getSerializedSize())
            .setAlone(replica.progress().featureLevel() >= FeatureLevel.APART)
            .build());
    return MailKeys.of(told.getConversationId(), told.getSeq());
  }

  /** One that is closed takes an outcome all the same, and is kept while that waits. */
  private ConversationEntry conversation(Fleet fleet, String agentId) {
    String id = PREFIX + agentId;
    ConversationEntry known = FleetMail.of(fleet).conversation(id);
    Progress now = replica.progress();
    return known != null
        ? known
        : conversations.open(
            fleet,
            Conversation.newBuilder()
                .setId(id)
                .setState(ConversationState.CONVERSATION_STATE_OPEN)
                .setAgentId(agentId)
                .addParticipants(agentId)
                .setFirstSeq(1)
                .setOpenedPosition(now.position())
                .setRevision(now.position())
                .setIdleTimeoutMillis(IDLE_MILLIS)
                .setLastMessageTick(now.tick())
                .setStreamId(now.nextOrder())
                .build());
  }
}
