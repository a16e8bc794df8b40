package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.client.AgentMessages;
import io.caxton.v1.AckMessagesRequest;
import io.caxton.v1.AckResult;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.ConversationsGrpc;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.Message;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.ReadHistoryRequest;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SendResult;
import java.util.List;

/** Idle conversations with one acknowledged message. Each is continued and then deleted. */
final class ConversationScenario implements Scenario {
  /** The batches of all callers together must fit into one inbox. */
  private static final int BATCH = 50;

  private final Load load;
  private final CapacityWorkload workload;
  private final Checklist delivered;

  ConversationScenario(Load load, CapacityWorkload workload) {
    this.load = load;
    this.workload = workload;
    delivered = new Checklist("message", 2 * workload.size());
  }

  @Override
  public void fill() {
    load.run("conversations opened", workload.size(), BATCH, Load.SINGLE_CALLERS, this::open);
  }

  @Override
  public void drain() {
    load.run(
        "conversations continued and closed",
        workload.size(),
        BATCH,
        Load.SINGLE_CALLERS,
        this::continueAndClose);
    delivered.verifyComplete();
    CapacityCaller caller = load.newCaller();
    Load.awaitZero(
        "last conversations deleted",
        0,
        () ->
            caller
                .send(
                    ConversationsGrpc.getListConversationsMethod(),
                    ListConversationsRequest.getDefaultInstance())
                .getConversationsCount());
  }

  @Override
  public boolean deletesEverything() {
    return true;
  }

  private void open(CapacityCaller caller, int from, int to) {
    for (int number = from; number < to; number++) {
      // With the shortest retention, closing a conversation also deletes it.
      caller.write(
          ConversationsGrpc.getOpenConversationMethod(),
          OpenConversationRequest.newBuilder()
              .setConversationId(Contents.id(number))
              .setRetentionMillis(1)
              .build());
    }
    send(caller, from, to, 1);
    receive(caller, to - from);
  }

  private void continueAndClose(CapacityCaller caller, int from, int to) {
    send(caller, from, to, 2);
    receive(caller, to - from);
    for (int number = from; number < to; number++) {
      if (workload.readsHistoryOf(number)) {
        verifyHistory(caller, number);
      }
      caller.write(
          ConversationsGrpc.getCloseConversationMethod(),
          CloseConversationRequest.newBuilder().setConversationId(Contents.id(number)).build());
    }
  }

  private void send(CapacityCaller caller, int from, int to, int seq) {
    SendMessagesRequest.Builder request = SendMessagesRequest.newBuilder();
    for (int number = from; number < to; number++) {
      request
          .addMessagesBuilder()
          .setConversationId(Contents.id(number))
          .setToAgent(CapacityCaller.AGENT)
          .setPerformative(Performative.PERFORMATIVE_INFORM)
          .setBody(Contents.of(2 * number + seq - 1, workload.payloadBytes()));
    }
    for (SendResult result :
        caller.write(ConversationsGrpc.getSendMessagesMethod(), request.build()).getResultsList()) {
      verify(
          result.getSent().getSeq() == seq,
          "a message did not get sequence number %d: %s",
          seq,
          result);
    }
  }

  private void receive(CapacityCaller caller, int count) {
    AckMessagesRequest.Builder acks = AckMessagesRequest.newBuilder();
    while (acks.getMessagesCount() < count) {
      List<Message> messages =
          caller
              .write(
                  ConversationsGrpc.getReceiveMessagesMethod(),
                  ReceiveMessagesRequest.newBuilder()
                      .setMaxMessages(count - acks.getMessagesCount())
                      .setWaitMillis(CapacityCaller.WAIT_MILLIS)
                      .build())
              .getMessagesList();
      verify(!messages.isEmpty(), "the inbox is empty, although messages were sent");
      for (Message message : messages) {
        delivered.mark(number(message));
        acks.addMessages(AgentMessages.id(message));
      }
    }
    for (AckResult result :
        caller.write(ConversationsGrpc.getAckMessagesMethod(), acks.build()).getResultsList()) {
      verify(result.getAcked(), "a message could not be acknowledged: %s", result);
    }
  }

  /** Two small messages fit into one response, so the stream can be read like a unary call. */
  private void verifyHistory(CapacityCaller caller, int number) {
    String id = Contents.id(number);
    List<Integer> history =
        caller
            .send(
                ConversationsGrpc.getReadHistoryMethod(),
                ReadHistoryRequest.newBuilder().setConversationId(id).build())
            .getMessagesList()
            .stream()
            .map(this::number)
            .toList();
    verify(
        history.equals(List.of(2 * number, 2 * number + 1)),
        "the history of conversation %s has changed",
        id);
  }

  private int number(Message message) {
    int number = Contents.number(message.getBody(), workload.payloadBytes());
    verify(
        message.getConversationId().equals(Contents.id(number / 2))
            && message.getSeq() == number % 2 + 1,
        "message %s#%d has another message's body",
        message.getConversationId(),
        message.getSeq());
    return number;
  }
}
