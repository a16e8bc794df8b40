package io.caxton.server.node;

import io.caxton.server.consensus.Consensus;
import io.caxton.v1.NodeRole;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives leadership to another node before this one leaves, so that nobody waits for an election.
 */
final class HandOver {
  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);
  private static final long MILLIS_MAX = 2_000;
  private static final long PAUSE_NANOS = 20_000_000;

  private final Consensus consensus;
  private final String selfId;

  HandOver(Consensus consensus, String selfId) {
    this.consensus = consensus;
    this.selfId = selfId;
  }

  /** More than once if need be: on a slow machine this node may win the next election itself. */
  void run() {
    long began = System.nanoTime();
    while (leadsOthers() && System.nanoTime() - began < TimeUnit.MILLISECONDS.toNanos(MILLIS_MAX)) {
      try {
        String next =
            consensus.transferLeadership(Optional.empty()).get(MILLIS_MAX, TimeUnit.MILLISECONDS);
        LOG.info("transferred leadership to {} before shutting down", next);
      } catch (Exception e) {
        LOG.warn("could not transfer leadership before shutting down: {}", e.toString());
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private boolean leadsOthers() {
    return consensus.status().role() == NodeRole.NODE_ROLE_LEADER
        && consensus.status().othersThan(selfId).stream().anyMatch(other -> !other.getListener());
  }
}
