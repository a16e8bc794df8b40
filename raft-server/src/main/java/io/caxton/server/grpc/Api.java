package io.caxton.server.grpc;

import io.caxton.server.apart.Apart;
import io.caxton.server.apart.Merger;
import io.caxton.server.backup.LastBackup;
import io.caxton.server.backup.SnapshotExport;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.degrade.LowLane;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.LiveState;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.engine.TakenDigests;
import io.caxton.server.grpc.apart.CommitsService;
import io.caxton.server.grpc.apart.ConflictsService;
import io.caxton.server.grpc.apart.ValuesService;
import io.caxton.server.grpc.call.Admission;
import io.caxton.server.grpc.call.LateWrites;
import io.caxton.server.grpc.call.QuotaGate;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.gate.LevelGate;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.grpc.stream.ConnectedAgent;
import io.caxton.server.grpc.stream.PushStreams;
import io.caxton.server.grpc.stream.StreamLimit;
import io.caxton.server.grpc.stream.WatchHub;
import io.caxton.server.grpc.wait.AwaitedTasks;
import io.caxton.server.grpc.wait.Deliveries;
import io.caxton.server.grpc.wait.WaitingClaims;
import io.caxton.server.grpc.wait.WaitingReceives;
import io.caxton.server.grpc.wait.WaitingRecoveries;
import io.caxton.server.level.LevelRaiser;
import io.caxton.server.peer.PeerViews;
import io.caxton.server.peer.SnapshotFiles;
import io.caxton.server.propose.Proposer;
import io.caxton.server.read.PinnedLists;
import io.caxton.server.read.ReadBarrier;
import io.caxton.server.read.ReadThreads;
import io.caxton.server.read.RecentQueues;
import io.caxton.server.read.WholeBodies;
import io.caxton.server.storage.FreeSpace;
import io.caxton.server.trace.TaskTraces;
import io.caxton.server.verify.FilesCheck;
import io.caxton.server.verify.ReplicaCheck;
import io.caxton.state.result.Effect;
import io.caxton.v1.GetIdentityRequest;
import io.caxton.v1.GetIdentityResponse;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ServiceHealth;
import io.caxton.v1.SessionsGrpc;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** All services of a node, and what they hear from apply and leadership. */
public final class Api implements AutoCloseable {
  private final List<BindableService> services;
  private final LevelGate gate;
  private final WaitingClaims claims;
  private final WaitingReceives inboxes;
  private final WaitingRecoveries recoveries;
  private final PushStreams pushes = new PushStreams();
  private final AwaitedTasks waiters;
  private final WatchHub watches;
  private final StreamLimit streams;
  private final Health health;
  private final QuotaGate quotas;
  private final Consumer<Effect.Measured> measures;
  private final TaskTraces traces;

  /** What the services need of the node. */
  public record Node(
      String nodeId,
      Supplier<String> clusterKey,
      Function<GetIdentityRequest, GetIdentityResponse> identity,
      Consensus consensus,
      Engine engine,
      Proposer proposer,
      LowLane lane,
      ReadBarrier barrier,
      FreeSpace freeSpace,
      Apart apart,
      StateMemory stateMemory,
      BodyMemory bodyMemory,
      SnapshotFiles snapshotFiles,
      WholeBodies.Others otherBodies,
      PeerViews peers,
      Supplier<GetNodeResponse> description,
      LevelRaiser levels,
      TakenDigests digests,
      ReplicaCheck replicas,
      FilesCheck files,
      LastBackup lastBackup,
      Executor replies,
      Executor blocking,
      LongSupplier wallClock,
      ClockControl clock,
      Consumer<Effect.Measured> measures,
      TaskTraces traces,
      LongSupplier scrubPosition) {}

  /** Scans take at most this share of the processors, and one thread at least. */
  private static final int PROCESSORS_PER_SCAN = 4;

  private final PinnedLists lists;
  private final ReadThreads scans =
      new ReadThreads(
          "caxton-scan",
          Math.max(1, Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_SCAN));
  private final ReadThreads pages = new ReadThreads("caxton-page", 1);
  private final RecentQueues recent;

  /** The bounds of the services; see the settings. */
  public record Bounds(long streamsMax, long quorumSilenceMillisMax) {}

  public Api(Node node, Bounds bounds) {
    String selfId = node.nodeId();
    lists = new PinnedLists(node.engine().views());
    waiters = new AwaitedTasks(node.engine().live()::task, node.proposer()::proposedTick, selfId);
    gate =
        new LevelGate(
            node.engine()::featureLevel, node.levels()::foundedAt, node.engine()::inDoubt);
    recent =
        new RecentQueues(() -> RecentQueues.of(node.engine().views().newest()), System::nanoTime);
    Admission admission = new Admission(node.freeSpace(), node.stateMemory(), node.bodyMemory());
    quotas =
        new QuotaGate(
            node.engine().live()::quotas,
            node.engine().views()::newest,
            node.barrier()::current,
            System::nanoTime);
    Writes writes =
        new Writes(
            node.consensus(),
            node.proposer(),
            admission,
            quotas,
            node.lane(),
            selfId,
            bounds.quorumSilenceMillisMax(),
            node.apart()::refuseIfApart,
            node.traces(),
            new LateWrites(node.scrubPosition(), node.engine().views()::newest));
    Merger merger = node.apart().merger(writes::proposeAdmitted);
    Reads reads =
        new Reads(
            node.barrier(),
            node.engine().views(),
            lists,
            scans,
            pages,
            node.consensus(),
            node.apart()::refuseIfApart,
            quotas::admitRead,
            selfId);
    measures = node.measures();
    traces = node.traces();
    WholeBodies whole = new WholeBodies(node.engine()::bodies, node.otherBodies());
    streams = new StreamLimit(bounds.streamsMax());
    health = new Health(node.consensus(), node.engine(), admission, streams, node.apart());
    claims = new WaitingClaims(writes, ready(node.engine().live(), writes), node.replies());
    inboxes =
        new WaitingReceives(
            writes,
            node.engine().live()::hasMessages,
            node.replies(),
            new Deliveries(whole, node.blocking()));
    recoveries =
        new WaitingRecoveries(
            WaitingRecoveries.leader(writes, node.engine().live()), node.replies());
    watches = new WatchHub(node.engine()::feed);
    BodyStreams bodies =
        new BodyStreams(reads, node.engine().views(), whole, watches, streams, node.blocking());
    ReadCalls calls = new ReadCalls(reads);
    List<BindableService> own =
        List.of(
            new SessionsGrpc.SessionsImplBase() {},
            new AgentsService(writes, calls),
            new RoutesService(calls),
            new TasksService(
                writes,
                reads,
                calls,
                recent,
                new TaskChanges(reads, writes),
                claims,
                waiters,
                pushes,
                streams),
            new JournalsService(calls, bodies),
            new CheckpointsService(calls, bodies),
            new ConversationsService(writes, calls, inboxes, bodies, pushes, streams),
            new CommitsService(node.apart(), merger),
            new ValuesService(writes, reads, calls, node.apart()),
            new ConflictsService(calls),
            new RecoveriesService(calls, recoveries),
            new SchedulesService(writes, calls),
            new SagasService(calls),
            new IncidentsService(reads),
            new RunsService(reads, bodies, claims),
            new QuestionsService(calls),
            new AccessService(reads, calls),
            new GroupsService(reads),
            new BudgetsService(writes, calls),
            new QuotasService(calls),
            new DocumentsService(reads, node.blocking()),
            new ReferencesService(calls, whole, node.engine()),
            new WatchService(
                watches, streams, (caller, fleet) -> ClusterPosition.read(node, caller, fleet)),
            new ClusterService(
                () -> describe(node),
                node.consensus(),
                node.peers(),
                node.engine(),
                node.levels(),
                node.replicas(),
                node.files(),
                node.clock(),
                new BackupCalls(
                    node.engine().views(),
                    new SnapshotExport(selfId, node.clusterKey(), node.engine(), node.wallClock()),
                    node.lastBackup(),
                    node.blocking()),
                node.blocking()),
            new NodeService(
                selfId,
                node.clusterKey(),
                node.identity(),
                node.consensus(),
                node.snapshotFiles(),
                node.engine()::bodies,
                node.digests(),
                node.blocking(),
                node.wallClock(),
                node.stateMemory()::bytesMax,
                node.apart(),
                merger,
                writes,
                node.engine()::featureLevel));
    services =
        own.stream()
            .<BindableService>map(service -> new CommandCalls(service, writes, calls))
            .toList();
  }

  private GetNodeResponse describe(Node node) {
    GetNodeResponse.Builder view = node.description().get().toBuilder();
    long backupAge = node.lastBackup().ageSeconds();
    if (backupAge >= 0) {
      view.setBackupAgeSeconds(backupAge);
    }
    node.apart().now().ifPresent(view::setApart);
    return view.setClusterKey(node.clusterKey().get())
        .setDiskHasRoom(node.freeSpace().hasRoom())
        .addAllHealth(health(view.getReady()))
        .build();
  }

  /** Of each service, at a node that is ready or not. */
  public List<ServiceHealth> health(boolean ready) {
    return health.of(ready);
  }

  /** To be called every second: gives up what nobody came back for, and notes what is recent. */
  public void look() {
    lists.forgetOld();
    recent.look();
    quotas.look();
    pushes.look();
  }

  private static WaitingClaims.Ready ready(LiveState state, Writes writes) {
    return new WaitingClaims.Ready() {
      @Override
      public boolean has(String fleet, String queue, String capability) {
        return state.hasReady(fleet, queue, capability);
      }

      @Override
      public Set<String> capabilities(String fleet, String agentId) {
        return state.capabilities(fleet, agentId);
      }

      @Override
      public Set<String> freeCapabilities(String fleet, String agentId) {
        return state.freeCapabilities(fleet, agentId);
      }

      @Override
      public boolean startsRuns(String fleet, String queue, String agentId) {
        return state.startsRuns(fleet, queue, agentId);
      }

      @Override
      public boolean holdsBack(String fleet, String agentId) {
        return writes.holdsBack(fleet, agentId) || state.isAtPayloadLimit(fleet, agentId);
      }
    };
  }

  public List<BindableService> services() {
    return services;
  }

  /** What every call passes before a service sees it. */
  public ServerInterceptor gate() {
    return gate;
  }

  /** Those that tasks or messages are pushed to, once for each of their streams. */
  public List<ConnectedAgent> agents() {
    return pushes.agents();
  }

  public long openStreams() {
    return streams.open();
  }

  /** Leader only, on a reply thread: an effect of an applied command. */
  public void perform(Effect effect) {
    switch (effect) {
      case Effect.QueueReady ready ->
          claims.queueReady(ready.fleet(), ready.queue(), ready.capability());
      case Effect.AgentFree free -> claims.agentFree(free.fleet(), free.agentId());
      case Effect.TaskEnded ended -> waiters.ended(ended.fleet(), ended.taskId());
      case Effect.GrantCancelled cancelled -> pushes.cancelled(cancelled);
      case Effect.RunChanged changed -> pushes.changed(changed, Optional.empty());
      case Effect.RunResumed resumed ->
          pushes.changed(resumed.run(), Optional.of(resumed.outcomes()));
      case Effect.Resumed resumed -> {
        claims.lines().lookEverywhere();
        inboxes.lines().lookEverywhere();
      }
      case Effect.AgentLost nothingForCallers -> {}
      case Effect.RunMeasured nothingForCallers -> {}
      case Effect.TaskMoved moved -> traces.moved(moved);
      case Effect.Measured measured -> {
        measures.accept(measured);
        if (measured instanceof Effect.Recovered || measured instanceof Effect.RecoveryFailed) {
          recoveries.placeFreed();
        }
      }
      case Effect.InboxReady ready -> inboxes.inboxReady(ready.fleet(), ready.agentId());
      case Effect.EpochEnded over -> pushes.epochEnded(over.fleet(), over.agentId(), over.epoch());
    }
  }

  /** On the apply thread: there may be something to watch. */
  public void applied() {
    watches.signal();
  }

  /** This node does not lead any more: those who wait ask the next leader. */
  public void sendAway() {
    pushes.sendAway();
    claims.lines().wakeAll();
    inboxes.lines().wakeAll();
    recoveries.sendAway();
    waiters.refuseAll();
  }

  @Override
  public void close() {
    sendAway();
    watches.close();
    scans.close();
    pages.close();
    traces.close();
  }
}
