package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.route.Ask;
import io.caxton.v1.InboxMessage;
import java.util.Objects;

/** A handle on an unacknowledged or dead-lettered message, valid during one command. */
public final class MessageEntry {
  private final ConversationEntry conversation;
  private final FleetMail mail;
  private InboxMessage row;
  private long readAtWrites;

  /**
   * @param row as it is stored now
   */
  MessageEntry(Fleet fleet, InboxMessage row) {
    conversation = new ConversationEntry(fleet, row.getConversationId());
    mail = FleetMail.of(fleet);
    setRow(row);
  }

  public ConversationEntry conversation() {
    return conversation;
  }

  /**
   * The current row, which another handle may have changed, or the last one of a removed message.
   */
  public InboxMessage row() {
    if (readAtWrites != mail.inboxWrites) {
      setRow(Objects.requireNonNullElse(conversation.fleet().inbox().get(MailKeys.of(row)), row));
    }
    return row;
  }

  void setRow(InboxMessage after) {
    row = after;
    readAtWrites = mail.inboxWrites;
  }

  /** What it asks of a provider, if it is addressed to a capability. */
  Ask ask() {
    return Ask.of(row.getToCapability(), row.getToLabelsList());
  }

  public boolean isDelivered() {
    return row().getDeliveredEpoch() != 0;
  }

  /** True if it was put aside: it is in no inbox. */
  boolean isDead() {
    return row.getDeadTick() != 0;
  }

  /** True if it waits for a provider. */
  boolean isUnrouted() {
    return row().getToAgent().isEmpty();
  }

  /** True if it must not be delivered any more. */
  public boolean isExpired(long tick) {
    return row.getExpiresTick() != 0 && row.getExpiresTick() <= tick;
  }
}
