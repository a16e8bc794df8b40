package io.caxton.server.node.resource;

import io.caxton.server.apart.Apart;
import io.caxton.server.backup.LastBackup;
import io.caxton.server.config.Config;
import io.caxton.server.config.Peer;
import io.caxton.server.config.Settings;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.Halt;
import io.caxton.server.consensus.Replicated;
import io.caxton.server.consensus.SnapshotFetcher;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.Compactor;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.SnapshotPace;
import io.caxton.server.engine.Snapshots;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.error.StartException;
import io.caxton.server.peer.PeerChannels;
import io.caxton.server.peer.PeerKept;
import io.caxton.server.peer.PeerSnapshots;
import io.caxton.server.ratis.RatisConsensus;
import io.caxton.server.ratis.RatisOptions;
import io.caxton.server.ratis.RatisTimeouts;
import io.caxton.server.ratis.StoppedLog;
import io.caxton.server.ratis.peer.RatisTls;
import io.caxton.server.ratis.snapshot.LogHold;
import io.caxton.server.scrub.LocalScrub;
import io.caxton.server.storage.DataDirectory;
import io.caxton.server.storage.DataDirectoryException;
import io.caxton.server.storage.FirstStart;
import io.caxton.server.storage.FreeSpace;
import io.caxton.server.storage.Identity;
import io.caxton.server.storage.PeerIdentity;
import io.caxton.server.verify.Scrubber;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotScrub;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.RunRepair;
import io.caxton.v1.GetIdentityResponse;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this node has on disk, opened in order, and what is built on it. */
public final class NodeStorage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

  private static final Duration BOOTSTRAP_PATIENCE = Duration.ofSeconds(60);

  /** Of this process among all that ever run as this node. */
  public static final long PROCESS = new SecureRandom().nextLong();

  private final Config config;
  private final DataDirectory data;
  private final SnapshotStore store;
  private final SnapshotScrub scrub;
  private final LastBackup lastBackup;
  private final FreeSpace freeSpace;
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(
          task -> Thread.ofPlatform().name("caxton-snapshot").daemon().unstarted(task));

  private final ExecutorService merger =
      Executors.newSingleThreadExecutor(
          task -> Thread.ofPlatform().name("caxton-merge").daemon().unstarted(task));

  private NodeStorage(Config config, DataDirectory data, SnapshotStore store) throws IOException {
    this.config = config;
    this.data = data;
    this.store = store;
    scrub =
        store.repairWith(
            new RunRepair(
                data.scrub(),
                damage ->
                    LOG.warn("repaired a corrupt snapshot file; check the disk: {}", damage)));
    freeSpace =
        new FreeSpace(config.get(Settings.DATA_DIR), config.get(Settings.DISK_FREE_BYTES_MIN));
    lastBackup = new LastBackup(config.get(Settings.DATA_DIR).resolve("last-backup"));
  }

  public static NodeStorage open(Config config) {
    Path directory = config.get(Settings.DATA_DIR);
    try {
      DataDirectory data = DataDirectory.open(directory);
      return new NodeStorage(config, data, SnapshotStore.open(data.snapshots()));
    } catch (DataDirectoryException e) {
      throw new StartException(e.getMessage(), e);
    } catch (IOException e) {
      throw new StartException("cannot use data-dir = " + directory + ": " + e, e);
    }
  }

  /** Names the cluster among all others; final when this node is admitted. */
  public String clusterKey() {
    return data.identity()
        .map(Identity::clusterKey)
        .orElseGet(() -> config.get(Settings.CLUSTER_NAME));
  }

  /** Who this node is, as its directory says; the cluster's id stays empty until it knows one. */
  public GetIdentityResponse identity(ConsensusStatus status) {
    GetIdentityResponse.Builder identity =
        GetIdentityResponse.newBuilder()
            .setNodeId(config.get(Settings.NODE_ID))
            .setFeatureLevelMax(FeatureLevel.NEWEST)
            .setProcess(PROCESS);
    data.identity()
        .ifPresent(
            known ->
                identity
                    .setClusterId(known.clusterId())
                    .setClusterMark(known.mark())
                    .setBootstrapped(known.bootstrapped()));
    config.get(Settings.PEERS).forEach(peer -> identity.addFounders(peer.id()));
    for (NodeAddress member : status.members()) {
      identity.addMembers(member.getNodeId());
      boolean itself = member.getNodeId().equals(config.get(Settings.NODE_ID));
      identity.addAddresses(itself ? self(config) : member);
    }
    return identity.build();
  }

  /**
   * Returns when this node may start its log; a founder waits for the others here, so it must
   * answer for its own identity already.
   */
  public void admit(PeerIdentity peers) {
    List<String> others =
        config.get(Settings.PEERS).stream()
            .map(Peer::id)
            .filter(id -> !id.equals(config.get(Settings.NODE_ID)))
            .toList();
    FirstStart.Claim claim =
        new FirstStart.Claim(
            config.get(Settings.CLUSTER_NAME), config.get(Settings.NODE_ID), others, wish());
    try {
      new FirstStart(data, claim, peers).admit(BOOTSTRAP_PATIENCE);
    } catch (DataDirectoryException e) {
      throw new StartException(e.getMessage(), e);
    } catch (IOException e) {
      throw new StartException("cannot use the data directory " + data + ": " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException("interrupted while waiting for the other initial members", e);
    }
  }

  /** Where the others reached this node when it last ran. */
  public Optional<NodeAddress> lastAddress() {
    try {
      Optional<StoppedLog> log = StoppedLog.in(data.raft());
      List<NodeAddress> members = log.isPresent() ? log.get().lastMembers() : List.of();
      return members.stream()
          .filter(member -> member.getNodeId().equals(config.get(Settings.NODE_ID)))
          .findFirst();
    } catch (IOException e) {
      throw new StartException(
          "cannot read the cluster membership in " + data.raft() + ": " + e, e);
    }
  }

  private FirstStart.Wish wish() {
    if (config.get(Settings.BOOTSTRAP)) {
      return FirstStart.Wish.BOOTSTRAP;
    }
    return config.get(Settings.JOIN) ? FirstStart.Wish.JOIN : FirstStart.Wish.RESUME;
  }

  /** What the cluster was founded for, or has reached as far as this directory knows. */
  public int foundedAt() {
    return data.identity().map(Identity::featureLevel).orElse(FeatureLevel.FIRST);
  }

  /** See {@link DataDirectory#reached}. */
  public void reached(int featureLevel) throws IOException {
    data.reached(featureLevel);
  }

  public LastBackup lastBackup() {
    return lastBackup;
  }

  public SnapshotScrub scrub() {
    return scrub;
  }

  public Scrubber scrubber() {
    return new Scrubber(
        scrub, data.scrub().resolve("progress"), config.get(Settings.SCRUB_BYTES_PER_SECOND));
  }

  public LocalScrub localScrub(
      Engine engine, Consensus consensus, PeerSnapshots fetches, BooleanSupplier ready) {
    return new LocalScrub(
        engine,
        store,
        consensus,
        fetches,
        config.get(Settings.DATA_DIR).resolve("apart"),
        data.scrub().resolve("clean"),
        ready);
  }

  public SnapshotStore store() {
    return store;
  }

  public Snapshots snapshots(BodyMemory bodyMemory, Runnable onDurable, ReentrantLock stateLock) {
    SnapshotPace pace = new SnapshotPace(config.get(Settings.SNAPSHOT_BYTES_PER_SECOND));
    return new Snapshots(
        store,
        Limits.BUILT_IN,
        writer,
        new Compactor(store, merger, pace, freeSpace, stateLock),
        pace,
        config.get(Settings.SNAPSHOT_LOG_BYTES),
        bodyMemory,
        onDurable,
        stateLock);
  }

  /** Snapshots that travel between this node and the others, until {@code closing}. */
  public PeerSnapshots peerSnapshots(
      PeerChannels channels, Supplier<ConsensusStatus> status, BooleanSupplier closing) {
    return new PeerSnapshots(
        config.get(Settings.NODE_ID), store, channels, this::clusterKey, status, closing);
  }

  /** Reads what this node has kept apart. */
  public Apart apart(
      Consensus consensus,
      Engine engine,
      PeerChannels channels,
      StateMemory memory,
      Executor blocking,
      LongSupplier wallClock,
      BooleanSupplier closing) {
    return new Apart(
        new Apart.Node(
            config.get(Settings.NODE_ID),
            config.get(Settings.DATA_DIR).resolve("apart"),
            consensus::status,
            engine.views()::newest,
            this::foundedAt,
            consensus::takeSnapshot,
            new PeerKept(channels, this::clusterKey, consensus::status),
            freeSpace,
            memory,
            blocking,
            wallClock,
            closing,
            config.get(Settings.APART_AFTER_MILLIS),
            config.get(Settings.APART_BYTES_MAX),
            config.get(Settings.APART_MILLIS_MAX),
            config.get(Settings.RECOVERY_OBJECTIVE_MILLIS)));
  }

  public FreeSpace freeSpace() {
    return freeSpace;
  }

  public Consensus consensus(
      Replicated replicated, SnapshotFetcher fetcher, Optional<RatisTls> tls, Halt halt) {
    return new RatisConsensus(() -> options(tls), replicated, fetcher, halt);
  }

  /** Once this node is admitted: which cluster it belongs to is known only then. */
  private RatisOptions options(Optional<RatisTls> tls) {
    List<NodeAddress> voters =
        isFounder()
            ? config.get(Settings.PEERS).stream().map(Peer::toNodeAddress).toList()
            : List.of();
    return new RatisOptions(
        clusterKey(),
        self(config),
        Optional.of(config.get(Settings.RAFT_ADDRESS).host()),
        voters,
        data.raft(),
        timeouts(),
        new LogHold(2 * config.get(Settings.SNAPSHOT_LOG_BYTES)),
        data::started,
        tls);
  }

  /** A node that was added later never counts itself among the founders, whatever the flags say. */
  private boolean isFounder() {
    return data.identity().map(Identity::founder).orElseGet(() -> !config.get(Settings.JOIN));
  }

  /** As the others dial it: from the peers' list, or where this node listens while it joins. */
  public static NodeAddress self(Config config) {
    return config
        .self()
        .map(Peer::toNodeAddress)
        .orElseGet(
            () ->
                NodeAddress.newBuilder()
                    .setNodeId(config.get(Settings.NODE_ID))
                    .setClientAddress(config.get(Settings.CLIENT_ADDRESS).toString())
                    .setRaftAddress(config.get(Settings.RAFT_ADDRESS).toString())
                    .build());
  }

  private RatisTimeouts timeouts() {
    return new RatisTimeouts(
        Math.toIntExact(config.get(Settings.ELECTION_TIMEOUT_MIN_MILLIS)),
        Math.toIntExact(config.get(Settings.ELECTION_TIMEOUT_MAX_MILLIS)));
  }

  @Override
  public void close() {
    writer.shutdownNow();
    merger.shutdownNow();
    // Neither may write to the directory after its lock has been released.
    try {
      writer.awaitTermination(2, TimeUnit.SECONDS);
      merger.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      data.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
