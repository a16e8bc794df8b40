package io.caxton.server.apart;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.v1.NodeRole;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Whether this node is apart. One thread looks, any thread asks. */
final class Split {
  private final long afterMillis;
  private final LongSupplier nanoTime;
  private final LongSupplier wallClock;
  private OptionalLong heardNanos = OptionalLong.empty();

  /** 0 while it is not apart. */
  private volatile long sinceWallMillis;

  /**
   * @param afterMillis without a majority; an election takes less
   */
  Split(long afterMillis, LongSupplier nanoTime, LongSupplier wallClock) {
    this.afterMillis = afterMillis;
    this.nanoTime = nanoTime;
    this.wallClock = wallClock;
  }

  long afterMillis() {
    return afterMillis;
  }

  /** Returns whether a leader with a majority is there now. */
  boolean look(ConsensusStatus status) {
    long now = nanoTime.getAsLong();
    boolean leads = status.role() == NodeRole.NODE_ROLE_LEADER;
    // One that still replays its log has a majority, too. One that steps down tells of no silence.
    boolean led =
        leads
            ? status.leaderReady() || status.quorumSilenceMillis() > 0
            : status.leaderId().isPresent();
    if (led || heardNanos.isEmpty()) {
      long silenceMillis =
          !led ? 0 : leads ? status.quorumSilenceMillis() : status.leaderSilenceMillis();
      heardNanos = OptionalLong.of(now - TimeUnit.MILLISECONDS.toNanos(silenceMillis));
    }
    long silentMillis = TimeUnit.NANOSECONDS.toMillis(now - heardNanos.getAsLong());
    if (silentMillis <= afterMillis) {
      sinceWallMillis = 0;
    } else if (sinceWallMillis == 0) {
      sinceWallMillis = wallClock.getAsLong() - silentMillis;
    }
    return (leads ? status.leaderReady() : led) && sinceWallMillis == 0;
  }

  boolean isApart() {
    return sinceWallMillis != 0;
  }

  /** 0 while it is not apart. */
  long sinceWallMillis() {
    return sinceWallMillis;
  }
}
