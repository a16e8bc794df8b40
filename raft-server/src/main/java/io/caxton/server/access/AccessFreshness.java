package io.caxton.server.access;

import io.caxton.frame.FrameFile;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks whether this node's copy of the identities is recent enough to decide by. Thread-safe. */
public final class AccessFreshness {
  private static final Logger LOG = LoggerFactory.getLogger(AccessFreshness.class);

  /** A revocation can go unnoticed for twice this time. */
  private static final long LAG_NANOS_MAX = 700_000_000;

  private static final long HEARD_MILLIS_MAX = 500;
  private static final long ASK_AGAIN_NANOS = 1_000_000_000;

  /**
   * @param enabled whether access control is on in this node's state
   * @param peerEnabled whether it is on at another member; false if that member does not respond
   */
  public record Node(
      String id,
      Supplier<ConsensusStatus> status,
      BooleanSupplier ready,
      BooleanSupplier enabled,
      LongSupplier position,
      Function<NodeAddress, CompletableFuture<Boolean>> peerEnabled,
      LongSupplier nanoTime) {}

  private final Node node;
  private final Path marker;
  private final long partitionNanosMax;
  private final Set<String> askedPeers = ConcurrentHashMap.newKeySet();
  private volatile boolean marked;
  private volatile boolean onAtPeer;
  private volatile boolean caughtUp;
  private volatile Optional<String> outdated = Optional.empty();

  // Guarded by this.
  private final Map<String, Long> askedNanos = new HashMap<>();
  private long firstTargetIndex = Long.MAX_VALUE;
  private long targetIndex = -1;
  private long targetNanos;
  private long readyNanos;

  /**
   * @param marker exists while access control is on, which an old snapshot would not show
   */
  public AccessFreshness(Node node, Path marker, long partitionMillisMax) {
    this.node = node;
    this.marker = marker;
    partitionNanosMax = TimeUnit.MILLISECONDS.toNanos(partitionMillisMax);
    marked = Files.exists(marker);
  }

  public boolean isExpected() {
    return !caughtUp && (marked || onAtPeer);
  }

  /** Why the identities cannot be relied on; empty if they can. */
  public Optional<String> outdated() {
    return caughtUp && outdated.isEmpty() ? Optional.empty() : update();
  }

  /** To be called several times a second, on one thread that may wait for the disk. */
  public void refresh() {
    update();
    boolean on = node.enabled().getAsBoolean();
    if (on != marked && (on || caughtUp)) {
      try {
        if (on) {
          Files.write(marker, new byte[0]);
          FrameFile.syncFolder(marker);
        } else {
          Files.deleteIfExists(marker);
        }
        marked = on;
        LOG.info("access control is {}", on ? "on" : "off");
      } catch (IOException e) {
        LOG.debug("could not update {}, will try again", marker, e);
      }
    }
  }

  private synchronized Optional<String> update() {
    boolean ready = node.ready().getAsBoolean();
    ConsensusStatus status = node.status().get();
    long now = node.nanoTime().getAsLong();
    long committed = Math.max(status.commitIndex(), status.leaderCommitIndex());
    long applied = status.applied().index();
    boolean follows = status.leaderId().filter(id -> !id.equals(node.id())).isPresent();
    if (ready) {
      readyNanos = now;
      firstTargetIndex = Math.min(firstTargetIndex, follows ? committed : applied);
    }
    boolean catchingUp = !ready && status.leaderSilenceMillis() < HEARD_MILLIS_MAX;
    if (!follows || (applied >= targetIndex && !catchingUp)) {
      targetIndex = committed;
      targetNanos = now;
    }
    caughtUp = caughtUp || applied >= firstTargetIndex;
    outdated = cause(status, now);
    return outdated;
  }

  private Optional<String> cause(ConsensusStatus status, long now) {
    boolean on = node.enabled().getAsBoolean();
    if (!caughtUp) {
      return on || marked || !peersAreOff(status, now)
          ? Optional.of("it has not caught up with a leader since it started")
          : Optional.empty();
    }
    if (on && now - targetNanos > LAG_NANOS_MAX) {
      return Optional.of("it lags behind the leader");
    }
    return on && now - readyNanos > partitionNanosMax
        ? Optional.of("it has had no leader for longer than access-partition-millis-max")
        : Optional.empty();
  }

  /** Access control may have been turned on while this node was down, or before it joined. */
  private boolean peersAreOff(ConsensusStatus status, long now) {
    boolean allAsked = !status.members().isEmpty() || node.position().getAsLong() == 0;
    for (NodeAddress peer : status.othersThan(node.id())) {
      Long last = askedNanos.get(peer.getNodeId());
      if (last == null || now - last > ASK_AGAIN_NANOS) {
        askedNanos.put(peer.getNodeId(), now);
        node.peerEnabled().apply(peer).thenAccept(on -> heard(peer, on));
      }
      allAsked &= askedPeers.contains(peer.getNodeId());
    }
    return allAsked && !onAtPeer;
  }

  private void heard(NodeAddress peer, boolean on) {
    if (on) {
      onAtPeer = true;
    }
    askedPeers.add(peer.getNodeId());
  }
}
