package io.caxton.client.agent.step;

import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonException;
import io.caxton.client.MessageListener;
import io.caxton.client.MessageStream;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.recovery.StatefulConfig;
import io.caxton.client.agent.state.Milestone;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Message;
import io.caxton.v1.MessageId;
import io.caxton.v1.OpenInbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Keeps a message stream open at whoever leads, with credit for as many messages as are fetched
 * ahead, and holds what came until it is done.
 */
final class Inbox {
  private static final long PAUSE_MIN_MILLIS = 15;
  private static final long PAUSE_MAX_MILLIS = 500;

  /** The one before it is asked for again meanwhile. */
  private static final Duration TOO_EARLY = Duration.ofMillis(50);

  /** Of one call. */
  private static final int ITEMS_MAX = 1_000;

  private final AgentLife agent;
  private final AgentMessages messages;
  private final StatefulConfig<?> config;
  private final BlockingQueue<Message> waiting = new LinkedBlockingQueue<>();

  // Guarded by this.
  /** What was delivered and is not done: what a new stream lists. */
  private final Set<MessageId> held = new HashSet<>();

  /** By conversation; only where something has not come again. */
  private final Map<String, GivenBack> givenBack = new HashMap<>();

  private Optional<MessageStream> stream = Optional.empty();
  private int creditGiven;
  private long pauseMillis = PAUSE_MIN_MILLIS;
  private boolean closed;

  Inbox(AgentLife agent, AgentMessages messages, StatefulConfig<?> config) {
    this.agent = agent;
    this.messages = messages;
    this.config = config;
  }

  synchronized void open() {
    if (closed || agent.over()) {
      return;
    }
    creditGiven = Math.max(1, config.messagesMax() - held.size());
    stream =
        Optional.of(
            messages.stream(
                OpenInbox.newBuilder().setCredit(creditGiven).addAllHeld(held).build(),
                new Listener()));
  }

  /** Nothing more comes; what is here stays until {@link #giveBackRest}. */
  synchronized void close() {
    closed = true;
    stream.ifPresent(MessageStream::close);
    stream = Optional.empty();
  }

  /**
   * Nobody handles messages here any more: what was fetched ahead waits in the cluster again, which
   * sends on only what is not delivered. Not earlier, or a message could overtake the one before it
   * that is being handled.
   */
  synchronized void giveBackRest() {
    waiting.clear();
    if (!agent.over() && !held.isEmpty()) {
      nack(List.copyOf(held), Duration.ZERO, Failed.NOT);
      held.clear();
    }
  }

  /** The next message; waits for it. */
  Message next() throws InterruptedException {
    Message message = waiting.poll();
    if (message == null) {
      config.at(Milestone.IDLE);
      message = waiting.take();
    }
    return message;
  }

  /** It is done. */
  synchronized void done(MessageId id) {
    held.remove(id);
    giveCredit();
  }

  private void giveCredit() {
    int owed = config.messagesMax() - held.size() - creditGiven;
    if (stream.isPresent() && (4 * owed >= config.messagesMax() || held.isEmpty()) && owed > 0) {
      creditGiven += owed;
      stream.get().credit(owed);
    }
  }

  /** Why a message is given back, and at how many failures it is put aside instead. */
  record Failed(String why, int triesMax) {
    /** Its handler was stopped, by no fault of the message. */
    static final Failed NOT = new Failed("", 0);
  }

  /** It comes again, and with it all that came after it in its conversation: none overtakes it. */
  synchronized void giveBack(Message message, Duration delay, Failed failed) {
    String conversation = message.getConversationId();
    if (message.getFromAgent().isEmpty() && conversation.equals("outcomes/" + agent.id())) {
      // But outcomes have nothing to do with each other.
      nack(List.of(AgentMessages.id(message)), delay, failed);
      done(AgentMessages.id(message));
      return;
    }
    GivenBack back = givenBack.computeIfAbsent(conversation, id -> new GivenBack());
    List<MessageId> ids = new ArrayList<>();
    ids.add(AgentMessages.id(message));
    waiting.removeIf(
        later ->
            later.getConversationId().equals(conversation) && ids.add(AgentMessages.id(later)));
    long now = System.nanoTime();
    ids.forEach(id -> back.add(id.getSeq(), now, delay.toNanos()));
    ids.forEach(held::remove);
    nack(ids, delay, failed);
    giveCredit();
  }

  /** Until the cluster has heard it: what is delivered and neither held nor nacked is stuck. */
  private void nack(List<MessageId> ids, Duration delay, Failed failed) {
    List<MessageId> first = ids.subList(0, Math.min(ids.size(), ITEMS_MAX));
    messages
        .nack(first, delay, failed.why(), failed.triesMax())
        .whenComplete(
            (answer, failure) -> {
              if (failure instanceof CaxtonException refusal) {
                notGivenBack(first, delay, failed, refusal);
              } else if (failure == null && answer.getFirstIsDead()) {
                putAside(first.getFirst(), failed);
              }
            });
    if (first.size() < ids.size()) {
      nack(ids.subList(ITEMS_MAX, ids.size()), delay, Failed.NOT);
    }
  }

  private void notGivenBack(
      List<MessageId> ids, Duration delay, Failed failed, CaxtonException refusal) {
    if (agent.endsWith(refusal) || refusal.reason() == ErrorReason.INVALID_ARGUMENT) {
      return;
    }
    if (refusal.reason() == ErrorReason.UNSUPPORTED && !failed.why().isEmpty()) {
      // An older cluster counts no failures.
      nack(ids, delay, Failed.NOT);
    } else {
      agent.later(PAUSE_MAX_MILLIS, () -> nack(ids, delay, failed));
    }
  }

  /** What is behind it need not wait for it. */
  private synchronized void putAside(MessageId id, Failed failed) {
    GivenBack back = givenBack.get(id.getConversationId());
    if (back != null) {
      back.forget(id.getSeq());
    }
    agent.warn(
        "agent "
            + agent.id()
            + " could not handle message "
            + id.getSeq()
            + " of conversation "
            + id.getConversationId()
            + ", so the message was dead-lettered (see 'caxton conversation dead'): "
            + failed.why());
  }

  private synchronized void received(List<Message> batch) {
    pauseMillis = PAUSE_MIN_MILLIS;
    List<MessageId> tooEarly = new ArrayList<>();
    for (Message message : batch) {
      creditGiven = Math.max(0, creditGiven - 1);
      if (isTooEarly(message)) {
        tooEarly.add(AgentMessages.id(message));
        continue;
      }
      if (held.add(AgentMessages.id(message))) {
        waiting.add(message);
      }
    }
    if (!tooEarly.isEmpty()) {
      nack(tooEarly, TOO_EARLY, Failed.NOT);
      giveCredit();
    }
  }

  private boolean isTooEarly(Message message) {
    GivenBack back = givenBack.get(message.getConversationId());
    if (back == null) {
      return false;
    }
    long now = System.nanoTime();
    boolean early = back.isTooEarly(message.getSeq(), now);
    if (early) {
      back.add(message.getSeq(), now, TOO_EARLY.toNanos());
    }
    if (back.isEmpty()) {
      givenBack.remove(message.getConversationId());
    }
    return early;
  }

  private void ended(CaxtonException failure) {
    if (agent.endsWith(failure)) {
      return;
    }
    long pause;
    synchronized (this) {
      stream = Optional.empty();
      // An older one of ours may have arrived late and replaced it; it is dead by now.
      pause = failure.reason() == ErrorReason.STREAM_REPLACED ? PAUSE_MAX_MILLIS : pauseMillis;
      pauseMillis = Math.min(2 * pauseMillis, PAUSE_MAX_MILLIS);
    }
    if (failure.reason() == ErrorReason.INVALID_ARGUMENT) {
      agent.forgotten(failure);
    } else {
      agent.later(pause, this::open);
    }
  }

  private final class Listener implements MessageListener {
    @Override
    public void onMessages(List<Message> batch) {
      received(batch);
    }

    @Override
    public void onEnd(CaxtonException failure) {
      ended(failure);
    }
  }
}
