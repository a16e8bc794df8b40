package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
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
    Progress now = replica.progress();
    conversations.addMessage(
        conversation, row.toBuilder().setSentWallMillis(now.origin(now.wallMillis())).build());
    tellIfWaiting(conversation.fleet(), row);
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

  /**
   * A delivered one waits again, in its old place, after a delay. Only one that its handler
   * returned without a failure or a delay may be suspended.
   */
  public void giveBack(MessageEntry entry, long delayMillis, boolean maySuspend) {
    if (!maySuspend && !entry.row().getWaitsFor().isEmpty() && replica.progress().hasSafeguards()) {
      replace(entry, entry.row().toBuilder().clearWaitsFor().build());
    }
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

    replace(entry, entry.row().toBuilder().setToAgent(agentId).build());

    if (waited) {
      tellReady(FleetMail.of(entry.conversation().fleet()).mailbox(before));
    }
  }

  /** It is done, or will not be delivered any more. */
  void remove(MessageEntry entry) {
    ConversationEntry conversation = entry.conversation();
    InboxMessage row = entry.row();
    conversations.removeMessage(conversation, row);
    // It may have been what held up those behind it.
    tellIfWaiting(conversation.fleet(), row);
    if (row.getDeliveredEpoch() != 0) {
      Mailbox box = FleetMail.of(conversation.fleet()).mailbox(row.getToAgent());
      if (box.deliveredCount().get() == Mailbox.DELIVERED_MAX - 1) {
        tellReady(box);
      }
      deliveryEnded.accept(conversation.fleet(), row);
    }
  }

  private void replace(MessageEntry entry, InboxMessage after) {
    Fleet fleet = entry.conversation().fleet();
    conversations.inboxRows().write(fleet, entry.row(), after);
    entry.setRow(after);
    tellIfWaiting(fleet, after);
  }

  private void tellIfWaiting(Fleet fleet, InboxMessage row) {
    if (!row.getToAgent().isEmpty() && row.getDeliveredEpoch() == 0) {
      tellReady(FleetMail.of(fleet).mailbox(row.getToAgent()));
    }
  }

  private void tellReady(Mailbox box) {
    long position = replica.progress().position();
    if (box.readyToldPosition != position
        && box.firstReady(replica.progress().featureLevel()) != null) {
      box.readyToldPosition = position;
      replica.output().add(new Effect.InboxReady(box.fleet().name(), box.agentId()));
    }
  }
}
