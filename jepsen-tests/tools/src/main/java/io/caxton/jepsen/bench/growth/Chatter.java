package io.caxton.jepsen.bench.growth;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.MessageListener;
import io.caxton.client.MessageStream;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Slot;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.v1.Message;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.OpenInbox;
import io.caxton.v1.Performative;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Agents in a ring, each sending to the next. A message counts when its ack is answered. */
final class Chatter implements AutoCloseable {
  private static final int CREDIT = 1_000;
  private static final Executor AFTER_END =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

  private final List<Talker> talkers = new ArrayList<>();
  private final ByteString payload;
  private final Map<Integer, Slot> slots = new ConcurrentHashMap<>();
  private final LongAdder sent = new LongAdder();
  private final LongAdder acked = new LongAdder();
  private volatile boolean closed;

  Chatter(CaxtonClient client, List<AgentEpoch> agents, ByteString payload) {
    this.payload = payload;
    agents.forEach(
        agent -> talkers.add(new Talker(agent.agentId(), client.conversations().of(agent))));
    talkers.forEach(Talker::listen);
  }

  /** One message at a time, whose body begins with the slot's number. */
  Slot slot(Loop loop) {
    int index = slots.size();
    Talker from = talkers.get(index % talkers.size());
    byte[] body = payload.toByteArray();
    ByteBuffer.wrap(body).putInt(index);
    NewMessage message =
        NewMessage.newBuilder()
            .setConversationId(from.conversation)
            .setToAgent(talkers.get((index + 1) % talkers.size()).id)
            .setPerformative(Performative.PERFORMATIVE_INFORM)
            .setBody(ByteString.copyFrom(body))
            .build();
    Slot slot =
        new Slot(loop) {
          @Override
          public void send() {
            from.mail
                .send(message)
                .whenComplete(
                    (stored, failure) -> {
                      if (failure == null) {
                        sent.increment();
                      } else {
                        abandoned(1, failure);
                      }
                    });
          }
        };
    slots.put(index, slot);
    return slot;
  }

  Stored stored() {
    return new Stored("messages", sent.sum(), acked.sum());
  }

  @Override
  public void close() {
    closed = true;
    talkers.forEach(talker -> talker.stream.close());
  }

  private final class Talker implements MessageListener {
    private final String id;
    private final AgentMessages mail;
    private final String conversation;
    private final AtomicInteger received = new AtomicInteger();
    private volatile MessageStream stream;

    Talker(String id, AgentMessages mail) {
      this.id = id;
      this.mail = mail;
      conversation =
          CaxtonException.join(mail.open(OpenConversationRequest.getDefaultInstance())).getId();
    }

    void listen() {
      if (!closed) {
        stream = mail.stream(OpenInbox.newBuilder().setCredit(CREDIT).build(), this);
      }
    }

    @Override
    public void onMessages(List<Message> messages) {
      for (Message message : messages) {
        Slot slot = slots.get(message.getBody().asReadOnlyByteBuffer().getInt());
        mail.ack(AgentMessages.id(message))
            .whenComplete((first, failure) -> acked(slot, first, failure));
        if (received.incrementAndGet() % (CREDIT / 2) == 0) {
          stream.credit(CREDIT / 2);
        }
      }
    }

    private void acked(Slot slot, Boolean first, Throwable failure) {
      if (failure != null) {
        slot.abandoned(1, failure);
      } else if (first) {
        acked.increment();
        slot.answered(1);
      }
    }

    @Override
    public void onEnd(CaxtonException failure) {
      AFTER_END.execute(this::listen);
    }
  }
}
