package io.caxton.server.ratis;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.Follower;
import io.caxton.server.consensus.Halt;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.NotAppendedException;
import io.caxton.server.consensus.Proposal;
import io.caxton.server.consensus.Replicated;
import io.caxton.server.consensus.SnapshotFetcher;
import io.caxton.server.ratis.disk.DirectorySync;
import io.caxton.server.ratis.leader.LeaderCommit;
import io.caxton.server.ratis.peer.Cut;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The replicated log by Apache Ratis. Built once per process start; {@link #start} and {@link
 * #close} once each.
 */
public final class RatisConsensus implements Consensus {
  private static final ConsensusStatus STARTING =
      new ConsensusStatus(
          NodeRole.NODE_ROLE_UNSPECIFIED,
          0,
          false,
          Optional.empty(),
          LogPosition.NONE.index(),
          LeaderCommit.UNKNOWN,
          LogPosition.NONE,
          0,
          0,
          List.of(),
          false,
          true);

  private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private record Seen(ConsensusStatus status, long atNanos) {}

  private final Supplier<RatisOptions> options;
  private final Replicated replicated;
  private final SnapshotFetcher fetcher;
  private final DirectorySync directorySync;
  private final Halt halt;
  private final Cut cut = new Cut();

  /** Null until started. */
  private volatile RatisNode node;

  private volatile Seen seen = new Seen(STARTING, System.nanoTime() - RECENT_NANOS);

  /**
   * @param options asked for at the start
   */
  public RatisConsensus(
      Supplier<RatisOptions> options, Replicated replicated, SnapshotFetcher fetcher, Halt halt) {
    this(options, replicated, fetcher, DirectorySync::fsync, halt);
  }

  RatisConsensus(
      Supplier<RatisOptions> options,
      Replicated replicated,
      SnapshotFetcher fetcher,
      DirectorySync directorySync,
      Halt halt) {
    this.options = options;
    this.replicated = replicated;
    this.fetcher = fetcher;
    this.directorySync = directorySync;
    this.halt = halt;
  }

  @Override
  public void start() {
    RatisOptions now = options.get();
    try {
      node = RatisNode.start(now, replicated, fetcher, directorySync, cut, halt);
    } catch (IOException | RuntimeException e) {
      throw StartFailures.of(now, e);
    }
  }

  @Override
  public CompletableFuture<Void> propose(Proposal proposal) {
    RatisNode started = node;
    return started == null
        ? CompletableFuture.failedFuture(
            new NotAppendedException(
                NotAppendedException.Reason.NOT_READY, "Raft has not started on this node"))
        : started.submitter().submit(proposal);
  }

  @Override
  public ConsensusStatus status() {
    RatisNode started = node;
    return started == null ? STARTING : started.status();
  }

  @Override
  public ConsensusStatus recentStatus() {
    Seen last = seen;
    long now = System.nanoTime();
    if (now - last.atNanos >= RECENT_NANOS) {
      last = new Seen(status(), now);
      seen = last;
    }
    return last.status;
  }

  @Override
  public Map<String, Follower> followers() {
    return started().reader().followers();
  }

  @Override
  public void cutOff(Set<String> nodeIds, long millis) {
    cut.begin(nodeIds, millis);
  }

  @Override
  public void hurry() {
    RatisNode started = node;
    if (started != null) {
      started.hurry().ask(started.division());
    }
  }

  @Override
  public void stepDown() {
    started().transfers().stepDown();
  }

  @Override
  public CompletableFuture<String> transferLeadership(Optional<String> nodeId) {
    return started().transfers().transfer(nodeId);
  }

  @Override
  public CompletableFuture<Void> addListener(NodeAddress listener) {
    return started().membership().addListener(listener);
  }

  @Override
  public CompletableFuture<Void> promote(String nodeId) {
    return started().membership().promote(nodeId);
  }

  @Override
  public CompletableFuture<Void> remove(String nodeId) {
    return started().membership().remove(nodeId);
  }

  @Override
  public void reached(NodeAddress member) {
    RatisNode started = node;
    if (started != null) {
      started.reached(member);
    }
  }

  @Override
  public CompletableFuture<Void> recordAddresses() {
    RatisNode started = started();
    return started.membership().record(started.whereabouts());
  }

  @Override
  public CompletableFuture<LogPosition> takeSnapshot() {
    return started().taker().take();
  }

  @Override
  public void checkFiles(BiConsumer<Path, Optional<String>> told) throws IOException {
    started().checkFiles(told);
  }

  @Override
  public Purge purgeThrough(long index) throws IOException {
    return started().machine().purgeThrough(index);
  }

  @Override
  public void snapshotReady() {
    RatisNode started = node;
    if (started != null) {
      started.taker().ready();
    }
  }

  @Override
  public Map<String, LongSupplier> gauges() {
    RatisNode started = node;
    return started == null ? Map.of() : started.gauges();
  }

  @Override
  public void close() {
    RatisNode started = node;
    if (started != null) {
      started.close();
    }
  }

  RatisNode started() {
    RatisNode started = node;
    if (started == null) {
      throw new IllegalStateException("Raft has not started on this node");
    }
    return started;
  }
}
