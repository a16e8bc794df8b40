package io.caxton.server.grpc;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.OutcomeUnknownException;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.SnapshotFailures;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.level.LevelRaiser;
import io.caxton.server.peer.PeerViews;
import io.caxton.server.scrub.ScrubReport;
import io.caxton.server.verify.FilesCheck;
import io.caxton.server.verify.ReplicaCheck;
import io.caxton.state.request.ClusterChecks;
import io.caxton.state.view.State;
import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.AdvanceClockResponse;
import io.caxton.v1.ChangeMembersRequest;
import io.caxton.v1.ChangeMembersResponse;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.CutOffRequest;
import io.caxton.v1.CutOffResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExportSnapshotRequest;
import io.caxton.v1.ExportSnapshotResponse;
import io.caxton.v1.GetDigestRequest;
import io.caxton.v1.GetDigestResponse;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.GetScrubRequest;
import io.caxton.v1.GetScrubResponse;
import io.caxton.v1.GetStatusRequest;
import io.caxton.v1.GetStatusResponse;
import io.caxton.v1.MemberStatus;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NoteBackupRequest;
import io.caxton.v1.NoteBackupResponse;
import io.caxton.v1.RaiseFeatureLevelRequest;
import io.caxton.v1.RaiseFeatureLevelResponse;
import io.caxton.v1.ReplicaDigest;
import io.caxton.v1.TakeSnapshotRequest;
import io.caxton.v1.TakeSnapshotResponse;
import io.caxton.v1.TransferLeadershipRequest;
import io.caxton.v1.TransferLeadershipResponse;
import io.caxton.v1.VerifyFilesRequest;
import io.caxton.v1.VerifyFilesResponse;
import io.caxton.v1.VerifyReplicasRequest;
import io.caxton.v1.VerifyReplicasResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What an operator sees and does; see the proto. */
final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private static final long WAIT_MILLIS = 30_000;
  private static final long RETRY_MILLIS = 500;

  private final Supplier<GetNodeResponse> node;
  private final Consensus consensus;
  private final PeerViews peers;
  private final Views views;
  private final SnapshotFailures snapshotFailures;
  private final LevelRaiser levels;
  private final ReplicaCheck replicas;
  private final FilesCheck files;
  private final ClockControl clock;
  private final BackupCalls backups;
  private final Executor blocking;
  private final ReentrantLock digesting = new ReentrantLock();

  ClusterService(
      Supplier<GetNodeResponse> node,
      Consensus consensus,
      PeerViews peers,
      Engine engine,
      LevelRaiser levels,
      ReplicaCheck replicas,
      FilesCheck files,
      ClockControl clock,
      BackupCalls backups,
      Executor blocking) {
    this.node = node;
    this.consensus = consensus;
    this.peers = peers;
    views = engine.views();
    snapshotFailures = engine.snapshotFailures();
    this.levels = levels;
    this.replicas = replicas;
    this.files = files;
    this.clock = clock;
    this.backups = backups;
    this.blocking = blocking;
  }

  @Override
  public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> call) {
    UnaryReplies.send(call, () -> CompletableFuture.completedFuture(node.get()));
  }

  @Override
  public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> call) {
    UnaryReplies.send(call, () -> CompletableFuture.supplyAsync(this::status, blocking));
  }

  @Override
  public void getScrub(GetScrubRequest request, StreamObserver<GetScrubResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          leader();
          return CompletableFuture.supplyAsync(
              () -> ScrubReport.of(request, views.newest().header().getScrub(), status()),
              blocking);
        });
  }

  private GetStatusResponse status() {
    GetNodeResponse own = node.get();
    List<CompletableFuture<MemberStatus>> asked =
        own.getMembersList().stream()
            .map(member -> CompletableFuture.supplyAsync(() -> status(member, own), blocking))
            .toList();
    return GetStatusResponse.newBuilder()
        .addAllMembers(asked.stream().map(CompletableFuture::join).toList())
        .build();
  }

  private MemberStatus status(NodeAddress member, GetNodeResponse own) {
    MemberStatus.Builder status = MemberStatus.newBuilder().setMember(member);
    if (member.getNodeId().equals(own.getNodeId())) {
      status.setView(own);
    } else {
      peers.of(member).ifPresent(status::setView);
    }
    return status.build();
  }

  @Override
  public void transferLeadership(
      TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> call) {
    Optional<String> to = Optional.of(request.getNodeId()).filter(id -> !id.isEmpty());
    UnaryReplies.send(
        call,
        () -> {
          RefusedException.throwIf(ClusterChecks.check(request));
          Consensus leader = leader();
          to.ifPresent(this::requireMember);
          return leader
              .transferLeadership(to)
              .handle(ClusterService::orNotNow)
              .thenApply(id -> TransferLeadershipResponse.newBuilder().setLeaderId(id).build());
        });
  }

  private NodeAddress requireMember(String nodeId) {
    return consensus.status().members().stream()
        .filter(member -> member.getNodeId().equals(nodeId))
        .findFirst()
        .orElseThrow(() -> RefusedException.notFound("node", nodeId));
  }

  /** What consensus refuses here is refused for now: nobody who can lead, or not caught up. */
  private static <T> T orNotNow(T done, Throwable failure) {
    if (failure == null) {
      return done;
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RefusedException refused) {
      throw refused;
    }
    if (cause instanceof OutcomeUnknownException) {
      throw RefusedException.of(ErrorReason.OUTCOME_UNKNOWN, cause.getMessage());
    }
    throw RefusedException.retryLater(
        ErrorReason.NOT_READY,
        "the cluster cannot make this change now: " + cause.getMessage(),
        RETRY_MILLIS);
  }

  @Override
  public void takeSnapshot(TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> call) {
    UnaryReplies.send(
        call,
        () ->
            snapshotFailures
                .unlessOneFails(consensus::takeSnapshot)
                .thenApply(
                    at ->
                        TakeSnapshotResponse.newBuilder()
                            .setSnapshotIndex(at.index())
                            .setPosition(views.newest().position())
                            .build()));
  }

  /** Off the apply thread and off the reply threads: it reads the whole state. */
  @Override
  public void getDigest(GetDigestRequest request, StreamObserver<GetDigestResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          Reads.check(request);
          return views
              .atPosition(request.getMinPosition())
              .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
              .thenCompose(newEnough -> CompletableFuture.supplyAsync(this::digest, blocking));
        });
  }

  /** One at a time, so that concurrent calls do not each retain a state. */
  private GetDigestResponse digest() {
    digesting.lock();
    try {
      State state = views.newest();
      return GetDigestResponse.newBuilder()
          .setPosition(state.position())
          .setDigest(state.digest())
          .build();
    } finally {
      digesting.unlock();
    }
  }

  @Override
  public void changeMembers(
      ChangeMembersRequest request, StreamObserver<ChangeMembersResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          RefusedException.throwIf(ClusterChecks.check(request));
          return change(leader(), request)
              .handle(ClusterService::orNotNow)
              .thenApply(
                  done ->
                      ChangeMembersResponse.newBuilder()
                          .addAllMembers(consensus.status().members())
                          .build());
        });
  }

  @Override
  public void raiseFeatureLevel(
      RaiseFeatureLevelRequest request, StreamObserver<RaiseFeatureLevelResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          leader();
          return levels
              .raise(request.getLevel())
              .thenApply(
                  level -> RaiseFeatureLevelResponse.newBuilder().setFeatureLevel(level).build());
        });
  }

  @Override
  public void verifyReplicas(
      VerifyReplicasRequest request, StreamObserver<VerifyReplicasResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          leader();
          return replicas.run().thenApply(ClusterService::told);
        });
  }

  @Override
  public void verifyFiles(VerifyFilesRequest request, StreamObserver<VerifyFilesResponse> call) {
    UnaryReplies.send(call, () -> CompletableFuture.supplyAsync(this::checkFiles, blocking));
  }

  @Override
  public void exportSnapshot(
      ExportSnapshotRequest request, StreamObserver<ExportSnapshotResponse> call) {
    backups.exportSnapshot(request, call);
  }

  @Override
  public void noteBackup(NoteBackupRequest request, StreamObserver<NoteBackupResponse> call) {
    backups.noteBackup(request, call);
  }

  @Override
  public void cutOff(CutOffRequest request, StreamObserver<CutOffResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          RefusedException.throwIf(ClusterChecks.check(request));
          consensus.cutOff(Set.copyOf(request.getNodeIdsList()), request.getMillis());
          return CompletableFuture.completedFuture(CutOffResponse.getDefaultInstance());
        });
  }

  @Override
  public void advanceClock(AdvanceClockRequest request, StreamObserver<AdvanceClockResponse> call) {
    BooleanSupplier cancelled = UnaryReplies.cancelled(call);
    UnaryReplies.send(
        call,
        () -> {
          RefusedException.throwIf(ClusterChecks.check(request));
          return CompletableFuture.supplyAsync(() -> clock.advance(request, cancelled), blocking);
        });
  }

  private VerifyFilesResponse checkFiles() {
    try {
      return files.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static VerifyReplicasResponse told(ReplicaCheck.Outcome outcome) {
    VerifyReplicasResponse.Builder response =
        VerifyReplicasResponse.newBuilder()
            .setPosition(outcome.position())
            .setAgreed(outcome.agreed().isPresent());
    for (ReplicaCheck.Answer answer : outcome.answers()) {
      response.addReplicas(
          ReplicaDigest.newBuilder()
              .setNodeId(answer.member().getNodeId())
              .setAnswered(answer.digest().isPresent())
              .setDigest(answer.digest().orElse(0))
              .setSame(answer.digest().isPresent() && answer.digest().equals(outcome.agreed())));
    }
    return response.build();
  }

  private CompletableFuture<Void> change(Consensus leader, ChangeMembersRequest request) {
    return switch (request.getChangeCase()) {
      case ADD_LISTENER ->
          CompletableFuture.runAsync(() -> levels.requireKnown(request.getAddListener()), blocking)
              .thenCompose(known -> leader.addListener(request.getAddListener()));
      case PROMOTE -> {
        NodeAddress listener = requireMember(request.getPromote());
        yield CompletableFuture.runAsync(() -> requireReady(listener), blocking)
            .thenCompose(yes -> leader.promote(listener.getNodeId()));
      }
      case REMOVE -> {
        requireMember(request.getRemove());
        yield leader.remove(request.getRemove());
      }
      case CHANGE_NOT_SET ->
          throw new IllegalArgumentException("the membership request names no change");
    };
  }

  /** One may have all of the log and still be fetching the state: only it knows. */
  private void requireReady(NodeAddress listener) {
    if (listener.getListener() && peers.of(listener).filter(GetNodeResponse::getReady).isEmpty()) {
      throw new IllegalStateException(
          "node "
              + listener.getNodeId()
              + " at "
              + listener.getClientAddress()
              + " is unreachable or not ready; try again when it is running and has caught up");
    }
  }

  private Consensus leader() {
    ConsensusStatus status = consensus.status();
    if (!status.leaderReady()) {
      throw RefusedException.notLeader(
          status.leaderId(), status.leaderId().flatMap(id -> Writes.clientAddress(status, id)));
    }
    return consensus;
  }
}
