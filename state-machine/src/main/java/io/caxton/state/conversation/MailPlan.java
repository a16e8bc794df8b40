package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.table.TableView;
import io.caxton.v1.Conversation;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Obligation;
import io.caxton.v1.RecoveryPlan;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * What a recovery plan says of conversations. The lists end where the plan would become too large
 * for one answer; their totals say how many there are.
 */
public final class MailPlan {
  private static final int CONVERSATIONS_MAX = 10_000;
  private static final int OBLIGATIONS_MAX = 1_000;
  private static final int LIST_BYTES_MAX = 512 << 10;

  private MailPlan() {}

  public static void addTo(RecoveryPlan.Builder plan, Fleet fleet, String agentId) {
    addTo(
        plan,
        fleet.conversations().freeze(),
        fleet.inbox().freeze(),
        fleet.obligations().freeze(),
        agentId);
  }

  static void addTo(
      RecoveryPlan.Builder plan,
      TableView<Conversation> conversations,
      TableView<InboxMessage> inbox,
      TableView<Obligation> obligations,
      String agentId) {
    byte[] owes = ObligationKeys.prefix(ObligationKeys.OWES, agentId);
    byte[] owed = ObligationKeys.prefix(ObligationKeys.OWED, agentId);
    plan.addAllConversations(
            first(
                ConversationKeys.openIds(conversations, agentId).iterator(),
                CONVERSATIONS_MAX,
                String::length))
        .setConversationsTotal((int) conversations.count(ConversationKeys.listed(agentId, true)))
        .addAllOwes(listed(obligations.scan(owes)))
        .setOwesTotal((int) obligations.count(owes))
        .addAllOwed(listed(obligations.scan(owed)))
        .setOwedTotal((int) obligations.count(owed))
        .setInboxMessages(inbox.count(InboxKeys.prefix(InboxKeys.UNACKED, agentId)));
  }

  private static List<Obligation> listed(Stream<Obligation> obligations) {
    return first(obligations.iterator(), OBLIGATIONS_MAX, Obligation::getSerializedSize);
  }

  private static <T> List<T> first(Iterator<T> all, int max, ToIntFunction<T> bytesOf) {
    List<T> first = new ArrayList<>();
    long bytes = 0;
    while (all.hasNext() && first.size() < max && bytes < LIST_BYTES_MAX) {
      T next = all.next();
      bytes += bytesOf.applyAsInt(next);
      first.add(next);
    }
    return first;
  }
}
