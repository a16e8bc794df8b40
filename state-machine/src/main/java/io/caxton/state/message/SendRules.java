package io.caxton.state.message;

import io.caxton.state.conversation.ConversationEntry;
import io.caxton.state.conversation.ConversationStore;
import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.ObligationStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.route.Ask;
import io.caxton.state.route.RouteDecider;
import io.caxton.state.route.RouteRule;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Label;
import io.caxton.v1.Message;
import io.caxton.v1.NewMessage;
import io.caxton.v1.Obligation;
import io.caxton.v1.Refusal;
import io.caxton.v1.Sent;
import java.util.List;

/** Decides where a message goes, and sends it there. */
public final class SendRules {
  /** When a sender may try again that found a full inbox. */
  private static final String RETRY_MILLIS = "100";

  private final Replica replica;
  private final ConversationStore conversations;
  private final InboxStore inboxes;
  private final ObligationStore obligations;
  private final MailRouting mailRouting;
  private final ConversationLimits limits;

  public SendRules(
      Replica replica,
      ConversationStore conversations,
      InboxStore inboxes,
      ObligationStore obligations,
      MailRouting mailRouting) {
    this.replica = replica;
    this.conversations = conversations;
    this.inboxes = inboxes;
    this.obligations = obligations;
    this.mailRouting = mailRouting;
    this.limits = replica.limits().conversations();
  }

  /** What becomes of a message; nothing is changed yet. */
  public sealed interface Decision {}

  public record Refused(Refusal refusal) implements Decision {}

  /** {@code receiver} is empty while it waits for a provider. */
  public record Goes(ConversationEntry conversation, String receiver) implements Decision {}

  /** With {@code taken}: what earlier messages of the same commit will have taken. */
  public Decision decide(Fleet fleet, String sender, NewMessage message, PlannedSends taken) {
    ConversationEntry conversation = FleetMail.of(fleet).conversation(message.getConversationId());
    if (conversation == null) {
      return new Refused(
          Refusals.notFound("conversation", fleet.name(), message.getConversationId()));
    }
    if (!conversation.isOpen()) {
      return new Refused(closed(conversation));
    }
    if (!message.getReplyWith().isEmpty()) {
      int owedMax = limits.openObligationsMaxAt(replica.progress().featureLevel());
      if (FleetMail.of(fleet).mailbox(sender).owed() + taken.obligations() >= owedMax) {
        return new Refused(Refusals.limit("answers owed to an agent", owedMax));
      }
      if (conversation.hasObligations(
          limits.conversationObligationsMax() - taken.obligationsIn(conversation.id()))) {
        return new Refused(
            Refusals.limit("answers owed in a conversation", limits.conversationObligationsMax()));
      }
    }
    return message.getToCapability().isEmpty()
        ? toAgent(fleet, conversation, sender, message.getToAgent(), taken)
        : toCapability(fleet, conversation, sender, message, taken);
  }

  private Decision toAgent(
      Fleet fleet,
      ConversationEntry conversation,
      String sender,
      String receiver,
      PlannedSends taken) {
    if (!fleet.agents().contains(receiver)) {
      return new Refused(Refusals.notFound("agent", fleet.name(), receiver));
    }
    int max = limits.directMessagesMaxAt(replica.progress().featureLevel());
    return FleetMail.of(fleet).mailbox(receiver).load() >= max
        ? new Refused(inboxFull("agent", receiver, max))
        : goes(conversation, sender, receiver, taken);
  }

  private Decision toCapability(
      Fleet fleet,
      ConversationEntry conversation,
      String sender,
      NewMessage message,
      PlannedSends taken) {
    String capability = message.getToCapability();
    Ask ask = askOf(message);
    RouteRule rule = taken.after(ask.name(), FleetMail.of(fleet).ruleOf(ask.name()));
    String preferred = taken.preferred(conversation, ask.name());
    RouteDecider.Choice choice =
        FleetMail.of(fleet).providers().choose(ask, rule, preferred, limits.inboxMessagesMax());
    if (!choice.isNobody()) {
      return goes(conversation, sender, choice.agentId(), taken);
    }
    if (!message.getWaitForProvider() || !choice.mayWait()) {
      return new Refused(
          choice.busy() || choice.full()
              ? inboxFull("every provider of capability", capability)
              : Refusals.noProvider(capability));
    }
    int waiting = FleetMail.of(fleet).providers().unrouted(ask.name()) + taken.unrouted(ask.name());
    return waiting >= limits.inboxMessagesMax()
        ? new Refused(inboxFull("capability", capability))
        : goes(conversation, sender, "", taken);
  }

  static Ask askOf(NewMessage message) {
    return Ask.of(message.getToCapability(), Labels.sorted(message.getToLabelsList()));
  }

  private Decision goes(
      ConversationEntry conversation, String sender, String receiver, PlannedSends taken) {
    List<String> known = conversation.row().getParticipantsList();
    if (PlannedSends.joins(known, sender) || PlannedSends.joins(known, receiver)) {
      int joining = taken.joining(conversation.id(), known, sender, receiver);
      if (known.size() + joining > limits.participantsMax()) {
        return new Refused(
            Refusals.limit("participants of a conversation", limits.participantsMax()));
      }
    }
    return new Goes(conversation, receiver);
  }

  /** Sends it as decided. */
  public Sent send(String sender, NewMessage message, Goes goes) {
    ConversationEntry conversation = goes.conversation();
    if (!message.getInReplyTo().isEmpty()) {
      answer(conversation, sender, goes.receiver(), message.getInReplyTo());
    }
    Progress now = replica.progress();
    Message.Builder content =
        Message.newBuilder()
            .setFromAgent(sender)
            .setToAgent(goes.receiver())
            .setToCapability(message.getToCapability())
            .setPerformative(message.getPerformative())
            .setBody(message.getBody())
            .setReplyWith(message.getReplyWith())
            .setInReplyTo(message.getInReplyTo());
    if (now.hasTraces()) {
      content.setTraceparent(message.getTraceparent());
    }
    if (now.featureLevel() >= FeatureLevel.TIMING) {
      content.setTracestate(message.getTracestate());
    }
    if (message.getReplyWithinMillis() != 0) {
      content.setReplyByTick(now.tick() + message.getReplyWithinMillis());
    }
    if (message.getTtlMillis() != 0) {
      content.setExpiresTick(now.tick() + message.getTtlMillis());
    }
    Message stored = conversations.append(conversation, content);
    long order = now.nextOrder();
    if (!message.getReplyWith().isEmpty()) {
      obligations.add(conversation.fleet(), obligation(stored, order));
    }
    inboxes.add(conversation, row(stored, order, Labels.sorted(message.getToLabelsList())));
    if (!message.getToCapability().isEmpty()) {
      mailRouting.remember(conversation, Ask.nameOf(message.getToCapability()), goes.receiver());
    }
    return Sent.newBuilder().setSeq(stored.getSeq()).setToAgent(goes.receiver()).build();
  }

  /** The oldest obligation that it answers ends. */
  private void answer(
      ConversationEntry conversation, String sender, String receiver, String inReplyTo) {
    Fleet fleet = conversation.fleet();
    Obligation oldest =
        fleet
            .obligations()
            .first(ObligationKeys.answered(conversation.id(), sender, receiver, inReplyTo).build());
    if (oldest != null) {
      obligations.end(fleet, oldest);
    }
  }

  private Obligation obligation(Message message, long order) {
    return Obligation.newBuilder()
        .setConversationId(message.getConversationId())
        .setSeq(message.getSeq())
        .setReplyWith(message.getReplyWith())
        .setCreditor(message.getFromAgent())
        .setDebtor(message.getToAgent())
        .setReplyByTick(message.getReplyByTick())
        .setSinceTick(replica.progress().tick())
        .setOrder(order)
        .build();
  }

  private static InboxMessage row(Message message, long order, List<Label> toLabels) {
    return InboxMessage.newBuilder()
        .setConversationId(message.getConversationId())
        .setSeq(message.getSeq())
        .setToAgent(message.getToAgent())
        .setToCapability(message.getToCapability())
        .setOrder(order)
        .setExpiresTick(message.getExpiresTick())
        .setBytes(message.getSerializedSize())
        .addAllToLabels(toLabels)
        .build();
  }

  private static Refusal closed(ConversationEntry conversation) {
    return Refusals.of(
        ErrorReason.CONVERSATION_CLOSED,
        "conversation \"" + conversation.id() + "\" is closed",
        "closed_tick",
        Long.toString(conversation.row().getClosedTick()));
  }

  private Refusal inboxFull(String noun, String id) {
    return inboxFull(noun, id, limits.inboxMessagesMax());
  }

  static Refusal inboxFull(String noun, String id, int max) {
    String bound = Integer.toString(max);
    return Refusals.of(
        ErrorReason.INBOX_FULL,
        noun
            + " \""
            + id
            + "\" has as many messages that are not acked as it may, at most "
            + bound,
        "bound",
        bound,
        "retry_millis",
        RETRY_MILLIS);
  }
}
