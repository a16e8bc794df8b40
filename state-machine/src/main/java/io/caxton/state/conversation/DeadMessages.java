package io.caxton.state.conversation;

import io.caxton.state.index.InboxKeys;
import io.caxton.state.replica.Replica;
import io.caxton.v1.InboxMessage;

/**
 * The one way to change messages that were put aside: keeps table, indexes and timers together.
 * They are in no inbox, hold up nothing, and go with their content at the latest.
 */
public final class DeadMessages {
  private final Replica replica;
  private final ConversationStore conversations;

  DeadMessages(Replica replica, ConversationStore conversations) {
    this.replica = replica;
    this.conversations = conversations;
  }

  /** It has left its inbox. An agent has as many dead ones as an inbox holds; the oldest go. */
  void add(ConversationEntry conversation, InboxMessage failed) {
    InboxMessage row =
        failed.toBuilder()
            .setDeadTick(replica.progress().tick())
            .clearDeliveredEpoch()
            .clearNotBeforeTick()
            .build();
    conversations.addMessage(conversation, row);
    Mailbox box = FleetMail.of(conversation.fleet()).mailbox(row.getToAgent());
    if (box.deadCount().get() > replica.limits().conversations().inboxMessagesMax()) {
      drop(box.first(InboxKeys.DEAD));
    }
  }

  /** Gone for good. */
  public void drop(MessageEntry entry) {
    conversations.removeMessage(entry.conversation(), entry.row());
  }

  /** Their content is no longer kept. */
  void dropBefore(ConversationEntry conversation, long seq) {
    for (long dead = conversation.firstDead(); dead < seq; dead = conversation.firstDead()) {
      drop(conversation.deadMessage(dead));
    }
  }
}
