package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import java.util.List;

/** The row ids and secondary indexes of waits and suspensions, which share a table. */
public final class WaitKeys {
  private WaitKeys() {}

  public static String id(StoredWait row) {
    return row.hasSuspension()
        ? suspensionId(row.getSubject())
        : waitId(row.getSubject(), row.getSlot());
  }

  public static String waitId(String subject, int slot) {
    return slot == 0 ? subject : subject + ' ' + slot;
  }

  public static String suspensionId(String subject) {
    return subject + " s";
  }

  public static List<byte[]> of(StoredWait row) {
    if (!row.hasSuspension()) {
      return List.of(
          RowKeys.ownedBy(row.getWhat()).number(row.getAmount()).number(row.getOrder()).build());
    }
    StoredSuspension terms = row.getSuspension();
    List<byte[]> keys = RowKeys.due(terms.getDueWallMillis(), row.getOrder());
    String agent = instance(terms.getAgentId(), terms.getEpoch());
    if (terms.getOffered()) {
      keys.add(offered(agent).number(row.getOrder()).build());
    }
    if (terms.getProvisionalWallMillis() != 0) {
      keys.add(provisional(agent).number(row.getOrder()).build());
    }
    return keys;
  }

  public static String instance(String agentId, long epoch) {
    return agentId + ' ' + epoch;
  }

  /** The prefix of the runs that wait for this {@link #instance} to resume them. */
  public static IndexKey offered(String instance) {
    return IndexKey.of('f').text(instance).partition();
  }

  /** The prefix of the runs that the end of this {@link #instance} may wake. */
  public static IndexKey provisional(String instance) {
    return IndexKey.of('p').text(instance).partition();
  }
}
