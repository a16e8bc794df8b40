package io.caxton.server.consensus;

import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeRole;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The log of a cluster that has one node for good and ends with it: nobody else has to agree and
 * nothing is read again, so a record is committed and applied by its proposal, in the caller's
 * thread. No disk holds it.
 */
public final class SoloConsensus implements Consensus {
  private static final long TERM = 1;

  private final String nodeId;
  private final Supplier<String> clientAddress;
  private final Replicated replicated;

  // Guarded by this.
  private final List<CompletableFuture<LogPosition>> snapshotsAsked = new ArrayList<>();
  private Throwable broken;

  /** Before the start there is none. */
  private volatile LogPosition applied = LogPosition.NONE;

  private volatile boolean open;

  /**
   * @param clientAddress asked only after the start
   */
  public SoloConsensus(String nodeId, Supplier<String> clientAddress, Replicated replicated) {
    this.nodeId = nodeId;
    this.clientAddress = clientAddress;
    this.replicated = replicated;
  }

  @Override
  public synchronized void start() {
    applied = new LogPosition(TERM, 0);
    replicated.passed(applied);
    open = true;
    replicated.leaderReady(TERM);
  }

  @Override
  public synchronized CompletableFuture<Void> propose(Proposal proposal) {
    if (!open) {
      return CompletableFuture.failedFuture(
          new NotAppendedException(
              NotAppendedException.Reason.NOT_READY,
              broken == null ? "this node is not running" : "this node has failed: " + broken));
    }
    LogPosition at = new LogPosition(TERM, applied.index() + 1);
    try {
      replicated.apply(at, proposal.record(), Optional.of(proposal));
    } catch (RuntimeException | Error e) {
      // Part of it may be in the state: nothing that comes after could be relied on.
      open = false;
      broken = e;
      return CompletableFuture.failedFuture(
          new OutcomeUnknownException("the entry at " + at + " could not be applied", e));
    }
    applied = at;
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public ConsensusStatus recentStatus() {
    return status();
  }

  @Override
  public ConsensusStatus status() {
    LogPosition at = applied;
    boolean leads = open;
    return new ConsensusStatus(
        leads ? NodeRole.NODE_ROLE_LEADER : NodeRole.NODE_ROLE_UNSPECIFIED,
        TERM,
        leads,
        leads ? Optional.of(nodeId) : Optional.empty(),
        at.index(),
        at.index(),
        at,
        0,
        0,
        leads ? List.of(self()) : List.of(),
        leads,
        true);
  }

  private NodeAddress self() {
    return NodeAddress.newBuilder().setNodeId(nodeId).setClientAddress(clientAddress.get()).build();
  }

  @Override
  public void stepDown() {}

  @Override
  public CompletableFuture<String> transferLeadership(Optional<String> to) {
    return refused();
  }

  @Override
  public CompletableFuture<Void> addListener(NodeAddress node) {
    return refused();
  }

  @Override
  public CompletableFuture<Void> promote(String other) {
    return refused();
  }

  @Override
  public CompletableFuture<Void> remove(String other) {
    return refused();
  }

  @Override
  public void reached(NodeAddress member) {}

  @Override
  public CompletableFuture<Void> recordAddresses() {
    return CompletableFuture.completedFuture(null);
  }

  private static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(
        new IllegalStateException(
            "an embedded single-node cluster cannot change its members or its leader"));
  }

  @Override
  public synchronized CompletableFuture<LogPosition> takeSnapshot() {
    CompletableFuture<LogPosition> taken = new CompletableFuture<>();
    snapshotsAsked.add(taken);
    replicated.beginSnapshot();
    return taken;
  }

  @Override
  public void snapshotReady() {
    List<CompletableFuture<LogPosition>> asked;
    synchronized (this) {
      asked = List.copyOf(snapshotsAsked);
      snapshotsAsked.clear();
    }
    replicated.newestSnapshot().ifPresent(newest -> asked.forEach(a -> a.complete(newest.at())));
  }

  /** There are none. */
  @Override
  public void checkFiles(BiConsumer<Path, Optional<String>> told) {}

  @Override
  public Map<String, LongSupplier> gauges() {
    return Map.of();
  }

  /** Nobody else could lead, so nobody is told that this node does not. */
  @Override
  public synchronized void close() {
    open = false;
  }
}
