package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.WorkLimit;
import io.caxton.state.route.Ask;
import io.caxton.state.route.Capabilities;
import io.caxton.state.route.RouteFollower;
import io.caxton.v1.Agent;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Message;
import io.caxton.v1.Obligation;
import io.caxton.v1.Performative;
import io.caxton.v1.Route;
import io.caxton.v1.StoredJob;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** What happens to messages when agents come and go, and when there will be no answer. */
public final class MailRouting implements RouteFollower {
  private final Replica replica;
  private final ConversationStore conversations;
  private final DeadMessages deadMessages;
  private final InboxStore inboxes;
  private final ObligationStore obligations;
  private BiConsumer<Fleet, InboxMessage> acked = (fleet, message) -> {};
  private BiConsumer<Fleet, InboxMessage> redelivered = (fleet, message) -> {};

  public MailRouting(
      Replica replica,
      ConversationStore conversations,
      InboxStore inboxes,
      ObligationStore obligations) {
    this.replica = replica;
    this.conversations = conversations;
    this.deadMessages = conversations.deadMessages();
    this.inboxes = inboxes;
    this.obligations = obligations;
    replica.backlog().on(StoredJob.Kind.KIND_MOVE_MESSAGES, this::moveMessages);
    replica.backlog().on(StoredJob.Kind.KIND_FILL_INBOXES, this::fillInboxes);
  }

  /**
   * The agent's row was put: what an ended epoch was given waits again, what is addressed to a
   * capability goes to another provider if this one is gone, and what waited for one comes to it.
   */
  public void agentChanged(Fleet fleet, Agent agent) {
    if (agent.getCapabilitiesCount() == 0 && !FleetMail.of(fleet).hasMailbox(agent.getId())) {
      return;
    }
    Mailbox box = FleetMail.of(fleet).mailbox(agent.getId());
    for (MessageEntry message : box.delivered()) {
      if (message.row().getDeliveredEpoch() != agent.getEpoch() || agent.getLeaseUntilTick() == 0) {
        inboxes.giveBack(message, 0, false);
      }
    }
    FleetMail.of(fleet).providers().provide(box, agent);
    sendOn(box);
    fill(box);
  }

  /** The rule of a capability is another one: what it does not allow any more is routed anew. */
  @Override
  public void ruleChanged(Fleet fleet, String name) {
    moveMessages(fleet, name, "");
  }

  private void moveMessages(Fleet fleet, String name, String fromAgent) {
    for (Mailbox box : mailboxes(fleet, fromAgent)) {
      if (fleet.inbox().first(InboxKeys.routed(box.agentId(), name).build()) != null) {
        if (replica.work().isExhausted()) {
          replica.backlog().add(fleet, StoredJob.Kind.KIND_MOVE_MESSAGES, name, box.agentId());
          return;
        }
        sendOn(box);
      }
    }
    fillInboxes(fleet, name, "");
  }

  private void fillInboxes(Fleet fleet, String name, String fromAgent) {
    for (Mailbox box : mailboxes(fleet, fromAgent)) {
      if (box.provided.contains(name)) {
        if (replica.work().isExhausted()) {
          replica.backlog().add(fleet, StoredJob.Kind.KIND_FILL_INBOXES, name, box.agentId());
          return;
        }
        fill(box);
      }
    }
  }

  /** Sorted, because the next agent may get what one loses. */
  private static Collection<Mailbox> mailboxes(Fleet fleet, String fromAgent) {
    return new TreeMap<>(FleetMail.of(fleet).mailboxes()).tailMap(fromAgent).values();
  }

  /**
   * What is addressed to a capability and cannot stay goes to another provider, or waits; but not
   * what the agent works on.
   */
  private void sendOn(Mailbox box) {

    FleetMail mail = FleetMail.of(box.fleet());
    List<MessageEntry> routed = new ArrayList<>(box.messages(InboxKeys.ROUTED, Integer.MAX_VALUE));
    replica.work().add((long) routed.size() * WorkLimit.ROW_OVERHEAD_BYTES);
    routed.sort(Comparator.comparingLong(message -> message.row().getOrder()));
    for (MessageEntry message : routed) {
      if (!message.isDelivered()) {
        Ask ask = message.ask();
        if (!Capabilities.keeps(box.agent, ask, mail.ruleOf(ask.name()))) {
          route(message, ask);
        }
      }
    }
  }

  /** Its inbox may have a place again for what waits for a provider. */
  public void fill(Mailbox box) {
    int max = replica.limits().conversations().inboxMessagesMax();
    MessageEntry message = FleetMail.of(box.fleet()).providers().firstUnrouted(box, max);
    while (message != null) {
      moveTo(message, box.agentId());
      remember(message.conversation(), message.ask().name(), box.agentId());
      message = FleetMail.of(box.fleet()).providers().firstUnrouted(box, max);
    }
  }

  /** As a new message goes; if all are full or none is there it waits. */
  private void route(MessageEntry message, Ask ask) {
    ConversationEntry conversation = message.conversation();
    FleetMail mail = FleetMail.of(conversation.fleet());
    String chosen =
        mail.providers()
            .choose(
                ask,
                mail.ruleOf(ask.name()),
                conversation.providerOf(ask.name()),
                replica.limits().conversations().inboxMessagesMax())
            .agentId();
    moveTo(message, chosen);
    remember(conversation, ask.name(), chosen);
  }

  /** Keeps what the next choice by this rule depends upon. */
  public void remember(ConversationEntry conversation, String name, String chosen) {
    if (chosen.isEmpty()) {
      return;
    }
    Fleet fleet = conversation.fleet();
    switch (FleetMail.of(fleet).ruleOf(name).strategy()) {
      case ROUTE_STRATEGY_ROUND_ROBIN -> {
        replica.fleets().touch(fleet);
        Route route = fleet.routes().get(name);
        fleet.routes().put(name, route.toBuilder().setLastAgentId(chosen).build());
      }
      case ROUTE_STRATEGY_AFFINITY -> conversations.setProvider(conversation, name, chosen);
      default -> {
        // The loads say all.
      }
    }
  }

  private void moveTo(MessageEntry message, String agentId) {
    ConversationEntry conversation = message.conversation();
    inboxes.move(message, agentId);
    Obligation obligation = conversation.obligation(message.row().getSeq());
    if (obligation != null) {
      obligations.move(conversation.fleet(), obligation, agentId);
    }
    conversations.join(conversation, agentId);
  }

  /** The message is done: its receiver has acked it. */
  public void ack(MessageEntry message) {
    removeAndFill(message);
    acked.accept(message.conversation().fleet(), message.row());
  }

  /** From here on it hears of each message that is done. */
  public void onAcked(BiConsumer<Fleet, InboxMessage> follower) {
    acked = follower;
  }

  public void onRedelivered(BiConsumer<Fleet, InboxMessage> listener) {
    redelivered = listener;
  }

  /** Its time to live is over: never a silent drop. */
  public void expire(MessageEntry message) {
    ConversationEntry conversation = message.conversation();
    Obligation obligation = conversation.obligation(message.row().getSeq());
    removeAndFill(message);
    conversations.countExpired(conversation);
    if (obligation != null) {
      timeOut(conversation.fleet(), obligation);
    }
  }

  /**
   * Handling it failed too often: it is kept, as given, but holds up nothing, and whoever waits for
   * its answer hears that there will be none.
   */
  public void putAside(MessageEntry message, InboxMessage failed) {
    ConversationEntry conversation = message.conversation();
    Obligation obligation = conversation.obligation(message.row().getSeq());
    removeAndFill(message);
    deadMessages.add(conversation, failed);
    if (obligation != null) {
      timeOut(conversation.fleet(), obligation);
    }
  }

  /** A dead one waits again, in its old place; one to a capability goes where a new one would. */
  public void redeliver(MessageEntry dead) {
    ConversationEntry conversation = dead.conversation();
    deadMessages.drop(dead);
    redelivered.accept(conversation.fleet(), dead.row());
    InboxMessage.Builder row =
        dead.row().toBuilder().clearDeadTick().clearFailures().clearFailure().clearExpiresTick();
    if (dead.row().getToCapability().isEmpty()) {
      inboxes.add(conversation, row.build());
    } else {
      inboxes.add(conversation, row.clearToAgent().build());
      MessageEntry waiting = conversation.message(row.getSeq());
      route(waiting, waiting.ask());
    }
  }

  /**
   * None of the conversation's messages is delivered any more; at most so many. Returns the rest.
   */
  int expireAll(ConversationEntry conversation, int max) {
    Fleet fleet = conversation.fleet();
    byte[] prefix = InboxKeys.prefix(InboxKeys.IN_CONVERSATION, conversation.id());
    int left = Math.max(0, KeyCount.of(fleet.inbox(), prefix) - max);
    fleet
        .inbox()
        .scan(prefix)
        .limit(max)
        .forEach(row -> expire(conversation.message(row.getSeq())));
    return left;
  }

  /**
   * The agent is to be forgotten: ends what it owes, is owed and was sent, at most so many. Who
   * waits for an answer of it hears that there will be none. Returns what is left.
   */
  public int endMail(Fleet fleet, String agentId, int max) {
    if (!FleetMail.of(fleet).hasMailbox(agentId)) {
      return 0;
    }
    Mailbox box = FleetMail.of(fleet).mailbox(agentId);
    int deadMax = replica.progress().keepsFailedWork() ? max : Integer.MAX_VALUE;
    box.messages(InboxKeys.DEAD, deadMax).forEach(deadMessages::drop);
    List<Obligation> owed = box.obligations(ObligationKeys.OWED, max);
    owed.forEach(row -> obligations.end(fleet, row));
    List<Obligation> owes = box.obligations(ObligationKeys.OWES, max - owed.size());
    owes.forEach(row -> timeOut(fleet, row));
    box.messages(InboxKeys.UNACKED, max - owed.size() - owes.size()).forEach(this::expire);
    return box.owed()
        + KeyCount.of(fleet.obligations(), ObligationKeys.prefix(ObligationKeys.OWES, agentId))
        + box.load()
        + box.deadCount().get();
  }

  private void removeAndFill(MessageEntry message) {
    boolean routed = !message.isUnrouted();
    inboxes.remove(message);
    if (routed) {
      fill(FleetMail.of(message.conversation().fleet()).mailbox(message.row().getToAgent()));
    }
  }

  /**
   * Ends the obligation with a word to who waits for it. It goes into the inbox even if that is
   * full: there is at most one for each message that asked.
   */
  void timeOut(Fleet fleet, Obligation row) {
    ConversationEntry conversation = new ConversationEntry(fleet, row.getConversationId());
    obligations.end(fleet, row);
    Message told =
        conversations.append(
            conversation,
            Message.newBuilder()
                .setToAgent(row.getCreditor())
                .setPerformative(Performative.PERFORMATIVE_TIMEOUT)
                .setInReplyTo(row.getReplyWith()));
    inboxes.add(
        conversation,
        InboxMessage.newBuilder()
            .setConversationId(told.getConversationId())
            .setSeq(told.getSeq())
            .setToAgent(told.getToAgent())
            .setOrder(replica.progress().nextOrder())
            .setBytes(told.getSerializedSize())
            .build());
  }

  /** Closes it; whoever waits for an answer hears that there will be none. */
  void close(ConversationEntry conversation) {
    conversation.obligations().forEach(row -> timeOut(conversation.fleet(), row));
    conversations.close(conversation);
  }
}
