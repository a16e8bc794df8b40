package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** The row ids and secondary indexes of waits and suspensions, which share a table. */
public final class WaitKeys {
  /** Begins the name of a wait for a budget. */
  public static final String BUDGET = "budget ";

  /** Begins the key of a spending cap. The key of another budget cannot have an at sign. */
  public static final String CAP = "cap@";

  /** Begins the name of a wait that only the agent knows. Its reason and a parenthesis follow. */
  public static final String RETRY = "retry (";

  /** The name of the wait of an effect whose task is paused. */
  public static final String OPERATOR = "operator";

  private WaitKeys() {}

  /** Whether this wait is one that blocks an item, and that ends without an awaited entry. */
  public static boolean blocks(String what) {
    return what.startsWith(BUDGET)
        || what.equals(OPERATOR)
        || what.startsWith("question ")
        || what.startsWith("group ");
  }

  /** The subject's waits, read lazily from a function that returns null for an unknown id. */
  public static Stream<StoredWait> waitsOf(String subject, Function<String, StoredWait> rows) {
    return Stream.iterate(0, slot -> slot + 1)
        .map(slot -> rows.apply(waitId(subject, slot)))
        .takeWhile(Objects::nonNull);
  }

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
    if (terms.getCached() || terms.getProvisionalWallMillis() != 0) {
      keys.add(dependingOn(agent).number(row.getOrder()).build());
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

  /** The prefix of the cached and provisional suspensions of this {@link #instance}. */
  public static IndexKey dependingOn(String instance) {
    return IndexKey.of('p').text(instance).partition();
  }
}
