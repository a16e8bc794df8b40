package io.caxton.server.ratis.peer;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Beside its cache, Ratis holds each entry that a follower appends until it is applied: one that
 * fetches a large snapshot meanwhile would run out of memory. It reads from the log what it does
 * not hold, but has no public way to let go.
 */
final class HeldEntries {
  /** More than a follower that keeps up is behind; each has 4 MB at most. */
  private static final int ENTRIES_MAX = 16;

  private final RatisMethod contexts = new RatisMethod("RaftServerImpl", "getTransactionManager");
  private final RatisMethod remove =
      new RatisMethod("TransactionManager", "remove", TermIndex.class);

  /** Lets go of the entries just appended, as far as they are not applied soon. */
  void release(List<LogEntryProto> appended, RaftServer.Division division) {
    long heldIndexMax = division.getInfo().getLastAppliedIndex() + ENTRIES_MAX;
    for (LogEntryProto entry : appended) {
      if (entry.getIndex() > heldIndexMax) {
        remove.call(contexts.call(division), TermIndex.valueOf(entry));
      }
    }
  }
}
