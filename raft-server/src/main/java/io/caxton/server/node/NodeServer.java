package io.caxton.server.node;

import io.caxton.server.apart.Apart;
import io.caxton.server.config.Config;
import io.caxton.server.config.Settings;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.Halt;
import io.caxton.server.consensus.SoloConsensus;
import io.caxton.server.degrade.LowLane;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.Snapshots;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.engine.TakenDigests;
import io.caxton.server.error.RefusedException;
import io.caxton.server.error.StartException;
import io.caxton.server.grpc.Api;
import io.caxton.server.grpc.GrpcServer;
import io.caxton.server.grpc.gate.AccessGate;
import io.caxton.server.grpc.gate.LeadershipWait;
import io.caxton.server.level.LevelRaiser;
import io.caxton.server.metrics.MetricsServer;
import io.caxton.server.metrics.RecoveryMetrics;
import io.caxton.server.node.background.Housekeeping;
import io.caxton.server.node.background.LeaderWork;
import io.caxton.server.node.background.Lookouts;
import io.caxton.server.node.background.StuckTaskWatch;
import io.caxton.server.node.monitoring.AdminPort;
import io.caxton.server.node.monitoring.NodeDescription;
import io.caxton.server.node.monitoring.NodeMetrics;
import io.caxton.server.node.resource.NodeStorage;
import io.caxton.server.node.resource.NodeThreads;
import io.caxton.server.node.time.TimeLapse;
import io.caxton.server.node.tls.CertificateWatch;
import io.caxton.server.node.tls.TlsCredentials;
import io.caxton.server.peer.ClockKeeper;
import io.caxton.server.peer.GrpcMemberDigests;
import io.caxton.server.peer.GrpcMemberLevels;
import io.caxton.server.peer.GrpcPeerIdentity;
import io.caxton.server.peer.GrpcTermProbe;
import io.caxton.server.peer.MemberFinder;
import io.caxton.server.peer.PeerBodies;
import io.caxton.server.peer.PeerChannels;
import io.caxton.server.peer.PeerClocks;
import io.caxton.server.peer.PeerSnapshots;
import io.caxton.server.peer.PeerViews;
import io.caxton.server.propose.Proposer;
import io.caxton.server.read.ReadBarrier;
import io.caxton.server.scrub.LocalScrub;
import io.caxton.server.scrub.ScrubEntries;
import io.caxton.server.trace.TaskTraces;
import io.caxton.server.verify.FileReplacement;
import io.caxton.server.verify.FilesCheck;
import io.caxton.server.verify.ReplicaCheck;
import io.caxton.server.verify.Scrubber;
import io.caxton.server.verify.StateRebuild;
import io.caxton.state.frame.Priority;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Effect;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetIdentityRequest;
import io.caxton.v1.GetIdentityResponse;
import io.grpc.ServerInterceptors;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node: puts its rooms together, starts them in order, and closes them in the reverse one. */
public final class NodeServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeServer.class);

  private final Config config;
  private final NodeStorage storage;
  private final NodeMetrics metrics = new NodeMetrics();
  private final NodeThreads threads = NodeThreads.start();
  private final PeerChannels channels;
  private final Engine engine;
  private final Consensus consensus;
  private final LeaderWork leader;
  private final Api api;
  private final NodeAccess access;
  private final Lookouts lookouts;
  private final StateRebuild rebuild;
  private final Scrubber scrubber;
  private final LocalScrub localScrub;
  private final ScrubEntries scrubEntries;
  private final FileReplacement replacement;
  private final GrpcServer grpc;
  private final Optional<CertificateWatch> certificates;
  private final MemberFinder members;
  private final Housekeeping housekeeping;
  private final AdminPort adminPort;
  private final MetricsServer metricsServer;
  private final Optional<TimeLapse> time;
  private volatile boolean started;
  private volatile boolean closing;

  public static NodeServer start(Config config) {
    NodeServer node = new NodeServer(config, Surroundings.of(config));
    node.start();
    return node;
  }

  public void start() {
    // Only now: a call may need any of the rooms.
    grpc.start();
    storage.admit(new GrpcPeerIdentity(channels, config.get(Settings.PEERS)));
    storage.lastAddress().ifPresent(members::requireAlone);
    try {
      consensus.start();
    } catch (IllegalStateException e) {
      throw new StartException(e.getMessage(), e);
    }
    members.start();
    metrics.consensus(consensus.gauges());
    housekeeping.start();
    access.start();
    scrubber.start(replacement);
    localScrub.start();
    scrubEntries.start();
    started = true;
  }

  public NodeServer(Config config, Surroundings surroundings) {
    this.config = config;
    TlsCredentials tls = TlsCredentials.of(config);
    adminPort = new AdminPort(config, tls);
    channels = new PeerChannels(tls.channel(), System::nanoTime);
    storage = NodeStorage.open(config);
    String selfId = config.get(Settings.NODE_ID);
    long silenceMillisMax = config.get(Settings.ELECTION_TIMEOUT_MAX_MILLIS);

    ReentrantLock stateLock = new ReentrantLock();
    BodyMemory bodyMemory = BodyMemory.ofHeap();
    Snapshots snapshots = storage.snapshots(bodyMemory, this::snapshotReady, stateLock);
    engine = new Engine(Limits.BUILT_IN, snapshots, threads.replies(), stateLock);
    StateMemory stateMemory =
        new StateMemory(
            StateMemory.oldBytesOfHeap(),
            () -> engine.live().bytes() + snapshots.usage().heapBytes(),
            bodyMemory);
    PeerSnapshots peerSnapshots = storage.peerSnapshots(channels, this::status, () -> closing);
    consensus =
        surroundings.alone()
            ? new SoloConsensus(selfId, this::clientAddress, engine)
            : storage.consensus(engine, peerSnapshots, tls.raft(), Halt.process());

    AtomicLong skippedMillis = new AtomicLong();
    LongSupplier wallClock = () -> surroundings.wallClock().getAsLong() + skippedMillis.get();
    leader =
        LeaderWork.of(
            config,
            consensus,
            engine,
            threads,
            metrics.registry(),
            wallClock,
            this::perform,
            this::sendAway);
    Proposer proposer = leader.proposer();

    PeerClocks peerClocks = new PeerClocks(System::nanoTime, wallClock);
    GrpcTermProbe probe =
        new GrpcTermProbe(channels, peerClocks, stateMemory::heard, storage::clusterKey);
    ReadBarrier barrier =
        new ReadBarrier(consensus, engine.views(), proposer, probe, threads.replies(), selfId);

    LevelRaiser levels =
        new LevelRaiser(
            selfId,
            engine::featureLevel,
            this::status,
            new GrpcMemberLevels(channels),
            command -> proposer.propose(command, Priority.FINISHING),
            new LevelRaiser.Policy(
                config.get(Settings.FEATURE_LEVEL_RAISE_MILLIS), storage::foundedAt),
            threads.blocking(),
            System::nanoTime);
    TakenDigests digests =
        new TakenDigests(
            threads.background(),
            position -> rebuild().begin("its digest differs from the majority's"));
    ReplicaCheck replicas =
        new ReplicaCheck(
            selfId,
            this::status,
            engine::position,
            digests,
            new GrpcMemberDigests(channels, storage::clusterKey),
            command -> proposer.propose(command, Priority.FINISHING),
            threads.blocking());
    localScrub = storage.localScrub(engine, consensus, peerSnapshots, this::ready);
    NodeDescription description =
        new NodeDescription(
            selfId,
            config.get(Settings.CLUSTER_NAME),
            consensus,
            engine,
            leader.leadership(),
            digests,
            localScrub,
            this::ready,
            wallClock);
    scrubEntries =
        new ScrubEntries(localScrub, description::get, new PeerViews(channels), proposer);
    Apart apart =
        storage.apart(
            consensus, engine, channels, stateMemory, threads.blocking(), wallClock, () -> closing);
    Api.Node node =
        new Api.Node(
            selfId,
            storage::clusterKey,
            this::identity,
            consensus,
            engine,
            proposer,
            new LowLane(engine.live()::isDegraded, engine.views()::newest, threads.replies()),
            barrier,
            storage.freeSpace(),
            apart,
            stateMemory,
            bodyMemory,
            peerSnapshots.unless(engine::inDoubt),
            new PeerBodies(selfId, storage::clusterKey, channels, this::status),
            new PeerViews(channels),
            description::get,
            levels,
            digests,
            replicas,
            new FilesCheck(storage.store(), storage.scrub(), consensus),
            storage.lastBackup(),
            threads.replies(),
            threads.blocking(),
            wallClock,
            (request, cancelled) -> timeLapse().advance(request, cancelled),
            new RecoveryMetrics(metrics.counters())::count,
            TaskTraces.of(System.getenv(), selfId),
            localScrub::requestedPosition);
    api = new Api(node, new Api.Bounds(config.get(Settings.STREAMS_MAX), silenceMillisMax));
    lookouts = Lookouts.of(config, node, api);
    members =
        new MemberFinder(
            NodeStorage.self(config),
            NodeStorage.PROCESS,
            storage::clusterKey,
            consensus,
            channels,
            config.get(Settings.PEERS),
            threads.blocking(),
            Halt.process());
    engine.connect(leader.leadership(), api::applied, digests);
    rebuild =
        new StateRebuild(
            engine, consensus, peerSnapshots::fetchCurrent, this::sendAway, threads.blocking());
    storage.store().onDamagedRows(cause -> rebuild.begin(cause.getMessage()));
    scrubber = storage.scrubber();
    replacement =
        new FileReplacement(
            storage.store(),
            storage.scrub(),
            engine,
            this::ready,
            () -> peerSnapshots.prefetch(storage.freeSpace()::spareBytes),
            rebuild);
    access = new NodeAccess(config, tls.callers(), node, this::ready, api.gate());
    AccessGate gate = access.gate();
    grpc =
        new GrpcServer(
            config.get(Settings.CLIENT_ADDRESS).toSocketAddress(),
            tls.server(access.policy()::isOn),
            threads.calls(),
            api.services(),
            new LeadershipWait(
                () -> leader.leadership().leading() && ready(), threads.calls(), gate));
    certificates = tls.live().map(live -> new CertificateWatch(live, metrics.registry()).start());
    ClockKeeper clockKeeper = new ClockKeeper(leader.clock(), peerClocks, probe, selfId);
    housekeeping =
        new Housekeeping(
            node,
            leader,
            lookouts,
            clockKeeper,
            new StuckTaskWatch(engine.views()::newest, threads.blocking(), metrics.counters()),
            storage,
            api,
            grpc,
            silenceMillisMax);
    time =
        surroundings.alone()
            ? Optional.of(
                new TimeLapse(leader.clock(), skippedMillis::addAndGet, node, api, housekeeping))
            : Optional.empty();
    metrics.state(engine, stateMemory, bodyMemory);
    metrics.contents(engine, snapshots, wallClock);
    metrics.leadership(leader);
    metrics.readiness(housekeeping, node.apart());
    metrics.checks(digests, rebuild, replicas);
    metrics.scrub(scrubber, storage.scrub());
    metrics.surroundings(storage.freeSpace(), clockKeeper, api, storage.lastBackup());
    metricsServer =
        adminPort.open(
            metrics,
            new AdminPort.Node(
                api.services().stream()
                    .map(service -> ServerInterceptors.intercept(service, gate))
                    .toList(),
                consensus,
                engine.views(),
                access.policy(),
                channels,
                () -> started));
  }

  // The rooms know each other in a circle; these are called only once all of them stand.

  private void snapshotReady() {
    consensus.snapshotReady();
  }

  private ConsensusStatus status() {
    return consensus.status();
  }

  private GetIdentityResponse identity(GetIdentityRequest asked) {
    if (asked.hasCaller()) {
      members.heard(asked.getCaller());
    }
    return storage.identity(consensus.status());
  }

  private void sendAway() {
    api.sendAway();
  }

  private void perform(Effect effect) {
    api.perform(effect);
    lookouts.perform(effect);
    if (effect instanceof Effect.RunMeasured measured) {
      metrics.runs().count(measured);
    }
  }

  private StateRebuild rebuild() {
    return rebuild;
  }

  private boolean ready() {
    return housekeeping.ready();
  }

  /** Where clients reach it, once it has started. */
  public String clientAddress() {
    return config.get(Settings.CLIENT_ADDRESS).host() + ":" + grpc.port();
  }

  /** Where people and Prometheus reach it. */
  public String adminAddress() {
    return config.get(Settings.ADMIN_ADDRESS).host() + ":" + metricsServer.port();
  }

  /** Controls this node's clock, which only a disposable node allows. */
  public TimeLapse timeLapse() {
    return time.orElseThrow(
        () ->
            RefusedException.of(
                ErrorReason.TEST_MODE_REQUIRED,
                "this server is not in test mode, so its clock cannot be advanced"));
  }

  /** Whether it takes calls of this feature level. */
  public boolean serves(int featureLevel) {
    if (ready() && engine.featureLevel() < featureLevel) {
      // Else that waits for the next second.
      housekeeping.lookSlowly();
    }
    return ready() && engine.featureLevel() >= featureLevel;
  }

  /** One line for whoever started it. */
  public String banner() {
    return "node %s serves clients at %s, metrics at %s/metrics"
        .formatted(config.get(Settings.NODE_ID), clientAddress(), adminPort.url(metricsServer));
  }

  /** Hands leadership over, then leaves in order. What was acknowledged is on disk. */
  @Override
  public void close() {
    LOG.info("stopping");
    new HandOver(consensus, config.get(Settings.NODE_ID)).run();
    closing = true;
    housekeeping.close();
    access.close();
    members.close();
    scrubber.close();
    localScrub.close();
    scrubEntries.close();
    rebuild.close();
    engine.close();
    api.close();
    grpc.close();
    consensus.close();
    channels.close();
    metricsServer.close();
    certificates.ifPresent(CertificateWatch::close);
    threads.close();
    storage.close();
    LOG.info("stopped");
  }
}
