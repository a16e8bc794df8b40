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

  /** It has left its inbox. Older feature levels limit the dead letters of an agent. */
  void add(ConversationEntry conversation, InboxMessage failed) {
    InboxMessage row =
        failed.toBuilder()
            .setDeadTick(replica.progress().tick())
            .clearDeliveredEpoch()
            .clearNotBeforeTick()
            .build();
    conversations.addMessage(conversation, row);
    Mailbox box = FleetMail.of(conversation.fleet()).mailbox(row.getToAgent());
    if (!replica.progress().keepsFailedWork()
        && box.deadCount().get() > replica.limits().conversations().inboxMessagesMax()) {
      drop(box.first(InboxKeys.DEAD));
    }
  }

  /** Deletes a dead letter whose retention has ended. */
  void expire(MessageEntry entry) {
    replica.progress().countDiscard(total -> total.setMessages(total.getMessages() + 1));
    drop(entry);
  }

  /** Deletes up to {@code max} dead letters of the conversation, and returns how many are left. */
  int dropSome(ConversationEntry conversation, int max) {
    for (int i = 0; i < max && conversation.firstDead() != Long.MAX_VALUE; i++) {
      drop(conversation.deadMessage(conversation.firstDead()));
    }
    byte[] prefix = InboxKeys.prefix(InboxKeys.DEAD_IN_CONVERSATION, conversation.id());
    return (int) conversation.fleet().inbox().freeze().count(prefix);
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
