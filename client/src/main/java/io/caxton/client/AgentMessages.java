package io.caxton.client;

import io.caxton.client.batch.Batcher;
import io.caxton.client.batch.MessageBatches;
import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.trace.Traced;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.CloseConversationResponse;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationsGrpc;
import io.caxton.v1.Message;
import io.caxton.v1.MessageId;
import io.caxton.v1.NackMessagesRequest;
import io.caxton.v1.NackMessagesResponse;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.OpenConversationResponse;
import io.caxton.v1.OpenInbox;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.ReceiveMessagesResponse;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SendMessagesResponse;
import io.caxton.v1.SendResult;
import io.caxton.v1.Sent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What one agent, in one epoch, sends and receives. Sends and acks are gathered. */
public final class AgentMessages {
  private final Calls calls;
  private final String fleet;
  private final AgentEpoch agent;
  private final Batcher<NewMessage, ?, ?, Sent> sends;
  private final Batcher<MessageId, ?, ?, Boolean> acks;

  AgentMessages(Calls calls, String fleet, AgentEpoch agent) {
    this.calls = calls;
    this.fleet = fleet;
    this.agent = agent;
    sends = new Batcher<>(calls, MessageBatches.send(fleet, agent.agentId(), agent.epoch()));
    acks = new Batcher<>(calls, MessageBatches.ack(fleet, agent.agentId(), agent.epoch()));
  }

  /** As the request says; call, fleet, agent and epoch are set by this call. */
  public CompletableFuture<Conversation> open(OpenConversationRequest request) {
    return calls
        .mutate(
            ConversationsGrpc.getOpenConversationMethod(),
            call ->
                request.toBuilder()
                    .setCall(call)
                    .setFleet(fleet)
                    .setAgentId(agent.agentId())
                    .setEpoch(agent.epoch())
                    .build(),
            0)
        .thenApply(OpenConversationResponse::getConversation);
  }

  /**
   * Sends a message and says where it stands in its conversation; gathered with those of other
   * threads. Two that were offered without waiting for the first one's answer may be stored in the
   * other order.
   */
  public CompletableFuture<Sent> send(NewMessage message) {
    return sends.offer(calls.references().slim(Traced.message(message)));
  }

  /** Sends messages in this order, in one call; not atomic: look at each result. */
  public CompletableFuture<SendMessagesResponse> sendAll(List<NewMessage> messages) {
    List<NewMessage> traced = calls.references().slimAll(Traced.messages(messages));
    return calls.mutate(
        ConversationsGrpc.getSendMessagesMethod(),
        call ->
            SendMessagesRequest.newBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setAgentId(agent.agentId())
                .setEpoch(agent.epoch())
                .addAllMessages(traced)
                .build(),
        0);
  }

  /** Gives the CaxtonException of a refused item of {@link #sendAll}; empty if it was sent. */
  public static Optional<CaxtonException> refusal(SendResult result) {
    return result.hasRefusal()
        ? Optional.of(CaxtonException.of(CallFailure.of(result.getRefusal())))
        : Optional.empty();
  }

  /** Takes up to so many messages that wait; waits up to this long for the first. */
  public CompletableFuture<List<Message>> receive(int messagesMax, Duration wait) {
    int waitMillis = Math.clamp(wait.toMillis(), 0, Integer.MAX_VALUE);
    return calls
        .mutate(
            ConversationsGrpc.getReceiveMessagesMethod(),
            call ->
                ReceiveMessagesRequest.newBuilder()
                    .setCall(call)
                    .setFleet(fleet)
                    .setAgentId(agent.agentId())
                    .setEpoch(agent.epoch())
                    .setMaxMessages(messagesMax)
                    .setWaitMillis(waitMillis)
                    .build(),
            waitMillis * 1_000_000L)
        .thenApply(ReceiveMessagesResponse::getMessagesList);
  }

  /**
   * Opens a stream of messages at the leader. It ends with any failure and is not opened again by
   * itself; fleet, agent and epoch are set by this call.
   */
  public MessageStream stream(OpenInbox open, MessageListener listener) {
    return new MessageStream(
        calls,
        open.toBuilder()
            .setFleet(fleet)
            .setAgentId(agent.agentId())
            .setEpoch(agent.epoch())
            .build(),
        listener);
  }

  /** The agent is done with the message. True: this ended it; false: it had been acked before. */
  public CompletableFuture<Boolean> ack(MessageId message) {
    return acks.offer(message);
  }

  /** Names a message. */
  public static MessageId id(Message message) {
    return MessageId.newBuilder()
        .setConversationId(message.getConversationId())
        .setSeq(message.getSeq())
        .build();
  }

  /** Gives messages back, to come again after this time of the cluster's tick. */
  public CompletableFuture<NackMessagesResponse> nack(List<MessageId> messages, Duration delay) {
    return nack(messages, delay, "", 0);
  }

  /**
   * The same, and says why handling the first of them failed; refused with UNSUPPORTED below
   * feature level 3.
   *
   * @param failure at most 1 KiB; empty if nothing failed
   * @param failuresMax at so many failures the first is put aside; 0 means 10
   */
  public CompletableFuture<NackMessagesResponse> nack(
      List<MessageId> messages, Duration delay, String failure, int failuresMax) {
    return calls.mutate(
        ConversationsGrpc.getNackMessagesMethod(),
        call ->
            NackMessagesRequest.newBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setAgentId(agent.agentId())
                .setEpoch(agent.epoch())
                .addAllMessages(messages)
                .setDelayMillis(Math.clamp(delay.toMillis(), 0, Integer.MAX_VALUE))
                .setFailure(failure)
                .setFailuresMax(failuresMax)
                .build(),
        0);
  }

  /** No further messages in this conversation; what waits is still delivered. */
  public CompletableFuture<Conversation> close(String conversationId) {
    return calls
        .mutate(
            ConversationsGrpc.getCloseConversationMethod(),
            call ->
                CloseConversationRequest.newBuilder()
                    .setCall(call)
                    .setFleet(fleet)
                    .setAgentId(agent.agentId())
                    .setEpoch(agent.epoch())
                    .setConversationId(conversationId)
                    .build(),
            0)
        .thenApply(CloseConversationResponse::getConversation);
  }
}
