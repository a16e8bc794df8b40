package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Conversation;
import io.caxton.v1.InboxMessage;

/** Ends what is due of conversations, one a call; each says whether there was one. */
final class MailSweep {
  private final Replica replica;
  private final ConversationStore conversations;
  private final InboxStore inboxes;
  private final ObligationStore obligations;
  private final MailRouting mailRouting;

  MailSweep(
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
  }

  /** Ends one thing that is due; the order is part of the replicated state. */
  boolean sweepFirst() {
    long tick = replica.progress().tick();
    return conversations.inboxRows().timers().sweepFirst(tick, this::sweepMessage)
        || obligations.timers().sweepFirst(tick, mailRouting::timeOut)
        || conversations.timers().sweepFirst(tick, this::sweepConversation);
  }

  private void sweepMessage(Fleet fleet, InboxMessage row) {
    MessageEntry message = new MessageEntry(fleet, row);
    if (message.isDead()) {
      conversations.deadMessages().expire(message);
    } else if (message.isExpired(replica.progress().tick())) {
      mailRouting.expire(message);
    } else {
      inboxes.endDelay(message);
    }
  }

  private void sweepConversation(Fleet fleet, Conversation row) {
    ConversationEntry conversation = new ConversationEntry(fleet, row.getId());
    if (conversation.isOpen()) {
      mailRouting.close(conversation);
    } else {
      conversations.forget(conversation);
    }
  }
}
