package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.Obligation;
import java.util.ArrayList;
import java.util.List;

/** The secondary indexes of the obligation table. */
public final class ObligationKeys {
  /** Debtor, order. */
  public static final char OWES = 'd';

  /** Creditor (also once with none), order. */
  public static final char OWED = 'o';

  /** Conversation, debtor, creditor, reply name, sequence. */
  public static final char IN_CONVERSATION = 'c';

  /** When the reply is due; tie: order. */
  public static final char TIMER = 't';

  private ObligationKeys() {}

  public static List<byte[]> of(Obligation row) {
    List<byte[]> keys = new ArrayList<>(5);
    keys.add(in(OWES, row.getDebtor()).number(row.getOrder()).build());
    keys.add(in(OWED, row.getCreditor()).number(row.getOrder()).build());
    keys.add(in(OWED, "").number(row.getOrder()).build());
    keys.add(
        answered(row.getConversationId(), row.getDebtor(), row.getCreditor(), row.getReplyWith())
            .number(row.getSeq())
            .build());
    if (row.getReplyByTick() != 0) {
      keys.add(IndexKey.timer(TIMER, row.getReplyByTick(), row.getOrder()));
    }
    return keys;
  }

  /** The prefix of the obligations that one reply could end. */
  public static IndexKey answered(
      String conversationId, String debtor, String creditor, String replyWith) {
    return in(IN_CONVERSATION, conversationId).text(debtor).text(creditor).text(replyWith);
  }

  /** The keys of an index that start with this agent or conversation. */
  public static byte[] prefix(char tag, String name) {
    return in(tag, name).build();
  }

  private static IndexKey in(char tag, String name) {
    return IndexKey.of(tag).text(name).partition();
  }
}
