package io.caxton.server.grpc.call;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.degrade.LowLane;
import io.caxton.server.error.RefusedException;
import io.caxton.server.propose.Proposer;
import io.caxton.server.trace.TaskTraces;
import io.caxton.state.Commands;
import io.caxton.state.Fingerprint;
import io.caxton.state.frame.Priority;
import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NodeAddress;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The way of every mutating call: leader, form, room, log. */
public final class Writes {
  private final Consensus consensus;
  private final Proposer proposer;
  private final Admission admission;
  private final QuotaGate quotas;
  private final LowLane lane;
  private final String selfId;
  private final long quorumSilenceMillisMax;
  private final Runnable refuseIfApart;
  private final TaskTraces traces;
  private final LateWrites late;

  public Writes(
      Consensus consensus,
      Proposer proposer,
      Admission admission,
      QuotaGate quotas,
      LowLane lane,
      String selfId,
      long quorumSilenceMillisMax,
      Runnable refuseIfApart,
      TaskTraces traces,
      LateWrites late) {
    this.consensus = consensus;
    this.proposer = proposer;
    this.admission = admission;
    this.quotas = quotas;
    this.lane = lane;
    this.selfId = selfId;
    this.quorumSilenceMillisMax = quorumSilenceMillisMax;
    this.refuseIfApart = refuseIfApart;
    this.traces = traces;
    this.late = late;
  }

  /** Checks and proposes a client's request; answers its call with what comes of it. */
  public <T> void answer(StreamObserver<T> call, Command request, Function<Result, T> answer) {
    UnaryReplies.send(
        call,
        () -> {
          check(request);
          return propose(request).thenApply(answer);
        });
  }

  /** Throws unless this node leads and the request is well formed. */
  public void check(Command request) {
    requireLeader();
    RefusedException.throwIf(Commands.check(request));
  }

  /** Proposes a client's request that was checked, if there is room for what it brings. */
  public CompletableFuture<Result> propose(Command checked) {
    return quotas.admitWrite(checked, this::proposeIfRoom);
  }

  private CompletableFuture<Result> proposeIfRoom(Command checked) {
    Priority priority = Commands.priority(checked);
    admission.check(checked, priority);
    admission.checkReserve(priority, () -> lane.bringsLowWork(checked));
    return lane.isFor(checked)
        ? lane.enter(checked, () -> submit(withFingerprint(checked), priority))
        : submit(withFingerprint(checked), priority);
  }

  /**
   * The same; what {@code after} proposes follows it in its record, unless it has to wait or was
   * refused.
   */
  public CompletableFuture<Result> proposeBefore(Command checked, Runnable after) {
    return proposer.together(
        () -> {
          CompletableFuture<Result> result = propose(checked);
          if (!result.isDone() && !lane.isFor(checked)) {
            after.run();
          }
          return result;
        });
  }

  /** Only calls of a session are ever recognised as sent again. */
  private static Command withFingerprint(Command request) {
    return Commands.call(request).getSessionId() == 0
        ? request
        : request.toBuilder().setFingerprint(Fingerprint.of(request)).build();
  }

  /** Proposes a command of the leader itself, such as the claim of a stream. */
  public CompletableFuture<Result> proposeInternal(Command command) {
    requireLeader();
    return submit(command, Commands.priority(command));
  }

  /** The same for what a client asked for: only if there is room for it. */
  public CompletableFuture<Result> proposeAdmitted(Command command, Priority priority) {
    admission.check(command, priority);
    requireLeader();
    return submit(command, priority);
  }

  private CompletableFuture<Result> submit(Command command, Priority priority) {
    return proposer
        .propose(late.withoutErasedContent(command), priority)
        .thenApply(result -> unlessRefused(lane.noted(command, result)));
  }

  /** Whether this agent is granted nothing now, for its low criticality. */
  public boolean holdsBack(String fleet, String agentId) {
    return lane.holdsBack(fleet, agentId);
  }

  public boolean leads() {
    return consensus.recentStatus().leaderReady();
  }

  public void requireLeader() {
    ConsensusStatus status = consensus.recentStatus();
    if (!status.leaderReady()) {
      refuseIfApart.run();
      Optional<String> leader = status.leaderId().filter(id -> !id.equals(selfId));
      throw RefusedException.notLeader(leader, leader.flatMap(id -> clientAddress(status, id)));
    }
    if (status.quorumSilenceMillis() > quorumSilenceMillisMax) {
      throw RefusedException.retryLater(
          ErrorReason.NO_QUORUM,
          "this leader has not heard from a majority for " + status.quorumSilenceMillis() + " ms",
          50);
    }
  }

  public static Optional<String> clientAddress(ConsensusStatus status, String nodeId) {
    return status.members().stream()
        .filter(member -> member.getNodeId().equals(nodeId))
        .map(NodeAddress::getClientAddress)
        .findFirst();
  }

  private Result unlessRefused(Result result) {
    if (result.reply().hasRefusal()) {
      throw RefusedException.of(result.reply().getRefusal());
    }
    return traces.handOver(result);
  }
}
