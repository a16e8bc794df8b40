package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationProvider;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Obligation;
import java.util.Comparator;
import java.util.List;

/** A handle on a stored conversation, its messages and its obligations. It holds no state. */
public record ConversationEntry(Fleet fleet, String id) {
  public Conversation row() {
    return FleetMail.of(fleet).row(id);
  }

  /** Where its last message to the capability went, if that is kept; else empty. */
  public String providerOf(String name) {
    for (ConversationProvider provider : row().getProvidersList()) {
      if (provider.getCapability().equals(name)) {
        return provider.getAgentId();
      }
    }
    return "";
  }

  public boolean isOpen() {
    return ConversationKeys.isOpen(row());
  }

  /** Null if it is not waiting or delivered. */
  public MessageEntry message(long seq) {
    return find(seq, false);
  }

  /** Null if it is not a dead letter. */
  public MessageEntry deadMessage(long seq) {
    return find(seq, true);
  }

  private MessageEntry find(long seq, boolean dead) {
    InboxMessage row = fleet.inbox().get(MailKeys.of(id, seq));
    return row != null && (row.getDeadTick() != 0) == dead ? new MessageEntry(fleet, row) : null;
  }

  /** The lowest unacknowledged sequence, or Long.MAX_VALUE. */
  long firstUnacked() {
    return firstSeq(InboxKeys.IN_CONVERSATION);
  }

  /** The lowest dead-lettered sequence, or Long.MAX_VALUE. */
  long firstDead() {
    return firstSeq(InboxKeys.DEAD_IN_CONVERSATION);
  }

  boolean hasMessages() {
    return firstUnacked() != Long.MAX_VALUE || firstDead() != Long.MAX_VALUE;
  }

  private long firstSeq(char index) {
    InboxMessage first = fleet.inbox().first(InboxKeys.prefix(index, id));
    return first == null ? Long.MAX_VALUE : first.getSeq();
  }

  /** Of the message that asks; null if it asked for nothing or has its answer. */
  Obligation obligation(long seq) {
    return fleet.obligations().get(MailKeys.of(id, seq));
  }

  /** Open ones, the oldest first. */
  List<Obligation> obligations() {
    return fleet
        .obligations()
        .scan(ObligationKeys.prefix(ObligationKeys.IN_CONVERSATION, id))
        .sorted(Comparator.comparingLong(Obligation::getSeq))
        .toList();
  }

  /** Whether at least this many obligations are open. */
  public boolean hasObligations(int count) {
    return fleet.obligations().size() >= count
        && KeyCount.of(
                fleet.obligations(), ObligationKeys.prefix(ObligationKeys.IN_CONVERSATION, id))
            >= count;
  }
}
