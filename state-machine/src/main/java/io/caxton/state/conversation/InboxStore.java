package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.route.Ask;
import io.caxton.v1.InboxMessage;
import java.util.function.BiConsumer;

/**
 * The one way to change messages that are not acked: keeps table, indexes and loads together. Where
 * a message stands depends on its stored row alone, so a rebuilt inbox equals the live one.
 */
public final class InboxStore {
  private final Replica replica;
  private final ConversationStore conversations;
  private BiConsumer<Fleet, InboxMessage> deliveryEnded = (fleet, message) -> {};

  public InboxStore(Replica replica, ConversationStore conversations) {
    this.replica = replica;
    this.conversations = conversations;
  }

  /** From here on it hears of each delivered message that is given back or removed. */
  public void onDeliveryEnded(BiConsumer<Fleet, InboxMessage> follower) {
    deliveryEnded = follower;
  }

  /** A new message. */
  public void add(ConversationEntry conversation, InboxMessage row) {
    replica.fleets().touch(conversation.fleet());
    put(conversation.fleet(), row);
    index(conversation, row);
  }

  /** Also for loads. */
  void index(ConversationEntry conversation, InboxMessage row) {
    MessageEntry entry = new MessageEntry(conversation, row);
    conversation.add(entry);
    enter(entry);
    changeLoad(entry, 1);
    conversations.setTimer(conversation);
  }

  /** The epoch has it, until it acks it or gives it back. */
  public void deliver(MessageEntry entry, long epoch) {
    InboxMessage row = entry.row();
    replace(
        entry,
        row.toBuilder()
            .setDeliveredEpoch(epoch)
            .clearWaitsFor()
            .setDeliveryCount(row.getDeliveryCount() + 1)
            .build());
  }

  /** A delivered one waits again, in its old place, after a delay. */
  public void giveBack(MessageEntry entry, long delayMillis) {
    long notBefore = delayMillis == 0 ? 0 : replica.progress().tick() + delayMillis;
    if (!entry.row().getWaitsFor().isEmpty()) {
      notBefore = replica.progress().farTick();
    }
    replace(
        entry, entry.row().toBuilder().setDeliveredEpoch(0).setNotBeforeTick(notBefore).build());
    deliveryEnded.accept(entry.conversation().fleet(), entry.row());
  }

  /** The same message with more known of it; it stays where it is. */
  public void amend(MessageEntry entry, InboxMessage after) {
    replace(entry, after);
  }

  /** Its delay is over. */
  void endDelay(MessageEntry entry) {
    replace(entry, entry.row().toBuilder().setNotBeforeTick(0).build());
  }

  /** Into the inbox of another agent, or to those that wait for a provider: the empty name. */
  void move(MessageEntry entry, String agentId) {
    boolean waited = !entry.isUnrouted() && !entry.isDelivered();
    String before = entry.row().getToAgent();
    changeLoad(entry, -1);
    replace(entry, entry.row().toBuilder().setToAgent(agentId).build());
    changeLoad(entry, 1);
    if (waited) {
      tellReady(FleetMail.of(entry.conversation().fleet()).mailbox(before));
    }
  }

  /** It is done, or will not be delivered any more. */
  void remove(MessageEntry entry) {
    ConversationEntry conversation = entry.conversation();
    replica.fleets().touch(conversation.fleet());
    InboxMessage row = entry.row();
    boolean waited = !entry.isUnrouted() && !entry.isDelivered();
    leave(entry);
    if (waited) {
      // It may have been what held up those behind it.
      tellReady(FleetMail.of(conversation.fleet()).mailbox(row.getToAgent()));
    }
    changeLoad(entry, -1);
    conversation.remove(entry);
    conversation.fleet().inbox().remove(MailKeys.of(row.getConversationId(), row.getSeq()));
    conversations.setTimer(conversation);
    if (entry.isDelivered()) {
      deliveryEnded.accept(conversation.fleet(), row);
    }
  }

  private void replace(MessageEntry entry, InboxMessage after) {
    replica.fleets().touch(entry.conversation().fleet());
    leave(entry);
    entry.setRow(after);
    put(entry.conversation().fleet(), after);
    enter(entry);
  }

  private static void put(Fleet fleet, InboxMessage row) {
    fleet.inbox().put(MailKeys.of(row.getConversationId(), row.getSeq()), row);
  }

  private void leave(MessageEntry entry) {
    FleetMail mail = FleetMail.of(entry.conversation().fleet());
    if (entry.isUnrouted()) {
      mail.providers().removeUnrouted(entry);
    } else if (entry.isDelivered()) {
      mail.mailbox(entry.row().getToAgent()).removeDelivered(entry);
    } else {
      mail.mailbox(entry.row().getToAgent()).removeWaiting(entry);
    }
    conversations.messageTimers().clear(entry);
  }

  private void enter(MessageEntry entry) {
    FleetMail mail = FleetMail.of(entry.conversation().fleet());
    if (entry.isUnrouted()) {
      mail.providers().addUnrouted(entry);
    } else if (entry.isDelivered()) {
      mail.mailbox(entry.row().getToAgent()).addDelivered(entry);
    } else {
      Mailbox box = mail.mailbox(entry.row().getToAgent());
      box.addWaiting(entry);
      tellReady(box);
    }
    long due = entry.dueTick();
    if (due != Long.MAX_VALUE) {
      conversations.messageTimers().set(entry, due, entry.row().getOrder());
    }
  }

  private void tellReady(Mailbox box) {
    long position = replica.progress().position();
    if (box.hasReady() && box.readyToldPosition != position) {
      box.readyToldPosition = position;
      replica.output().add(new Effect.InboxReady(box.fleet().name(), box.agentId()));
    }
  }

  private void changeLoad(MessageEntry entry, int by) {
    if (!entry.isUnrouted()) {
      FleetMail mail = FleetMail.of(entry.conversation().fleet());
      String name = Ask.nameOf(entry.row().getToCapability());
      mail.providers().changeLoad(mail.mailbox(entry.row().getToAgent()), name, by);
    }
  }
}
