package io.caxton.state.recovery;

import io.caxton.state.agent.AgentMoves;
import io.caxton.state.checkpoint.CheckpointStore;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.epoch.RecoveryDeaths;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.CommitRecoveryRequest;
import io.caxton.v1.CommitRecoveryResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RecoveryRecord;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Locale;
import java.util.Optional;

/** The agent's state is rebuilt: it runs, if it is the state that it must be. */
final class CommitRecovery {
  private final Replica replica;
  private final RecoveryStore recoveries;
  private final AgentMoves moves;

  CommitRecovery(Replica replica, RecoveryStore recoveries, AgentMoves moves) {
    this.replica = replica;
    this.recoveries = recoveries;
    this.moves = moves;
  }

  Reply apply(CommitRecoveryRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    if (isCommitted(fleet, request)) {
      return reply(fleet, request.getAgentId());
    }
    Optional<Refusal> refusal =
        RecoveryGuard.check(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isEmpty()) {
      refusal = check(fleet, request);
    }
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    commit(fleet, request);
    Agent agent =
        fleet.agents().get(request.getAgentId()).toBuilder()
            .setState(AgentState.AGENT_STATE_RUNNING)
            .setRevision(replica.progress().position())
            .build();
    moves.put(fleet, agent);
    return reply(fleet, agent.getId());
  }

  /**
   * Whether it is the commit by which this instance came back, sent once more in another session:
   * its answer was lost, and whatever was appended since, the answer is the same.
   */
  private static boolean isCommitted(Fleet fleet, CommitRecoveryRequest request) {
    String agentId = request.getAgentId();
    if (AgentGuard.check(fleet, request.getFleet(), agentId, request.getEpoch()).isPresent()
        || RecoveryStore.isRecovering(fleet.agents().get(agentId))) {
      return false;
    }
    RecoveryRecord recovery = fleet.recoveryOf(agentId);
    return recovery.getEpoch() == request.getEpoch()
        && recovery.getAppliedSeq() == request.getAppliedSeq()
        && recovery.getStateDigest().equals(request.getStateDigest())
        && recovery.getCheckpointVersion() == request.getCheckpointVersion();
  }

  private Reply reply(Fleet fleet, String agentId) {
    return Reply.newBuilder()
        .setCommitRecovery(
            CommitRecoveryResponse.newBuilder()
                .setApplied(replica.applied())
                .setAgent(fleet.agents().get(agentId))
                .setStateVersion(fleet.recoveryOf(agentId).getStateVersion()))
        .build();
  }

  private static Optional<Refusal> check(Fleet fleet, CommitRecoveryRequest request) {
    String agentId = request.getAgentId();
    long lastSeq = RecoveryGuard.lastSeq(fleet, agentId);
    if (request.getAppliedSeq() != lastSeq) {
      return Optional.of(
          RecoveryGuard.incomplete(
              fleet,
              agentId,
              String.format(
                  Locale.ROOT,
                  "applied_seq is %d; the journal ends at %d",
                  request.getAppliedSeq(),
                  lastSeq)));
    }
    if (request.getCheckpointVersion() != 0
        && CheckpointStore.indexOf(fleet.checkpointsOf(agentId), request.getCheckpointVersion())
            < 0) {
      return Optional.of(
          Refusals.of(
              ErrorReason.CHECKPOINT_INVALID,
              String.format(
                  Locale.ROOT,
                  "checkpoint_version is %d, which is not there",
                  request.getCheckpointVersion())));
    }
    RecoveryRecord before = fleet.recoveryOf(agentId);
    return !before.getStateDigest().isEmpty()
            && !request.getStateDigest().isEmpty()
            && before.getAppliedSeq() == request.getAppliedSeq()
            && !before.getStateDigest().equals(request.getStateDigest())
        ? Optional.of(mismatch(request, before))
        : Optional.empty();
  }

  private static Refusal mismatch(CommitRecoveryRequest request, RecoveryRecord before) {
    return Refusals.of(
        ErrorReason.DIGEST_MISMATCH,
        String.format(
            Locale.ROOT,
            "the state after event %d has another digest than at the recovery before",
            request.getAppliedSeq()),
        "applied_seq",
        Long.toString(before.getAppliedSeq()),
        "checkpoint_version",
        Long.toString(before.getCheckpointVersion()));
  }

  private void commit(Fleet fleet, CommitRecoveryRequest request) {
    RecoveryRecord before = fleet.recoveryOf(request.getAgentId());
    RecoveryRecord recovery =
        RecoveryDeaths.forget(before.toBuilder())
            .setFailuresInRow(0)
            .setCommittedTick(replica.progress().tick())
            .setTookMillis(request.getTookMillis())
            .setObjectiveMillis(request.getObjectiveMillis())
            .setEventsApplied(request.getEventsApplied())
            .setReplayMillis(request.getReplayMillis())
            .setCheckpointVersion(request.getCheckpointVersion())
            .setStateDigest(request.getStateDigest())
            .setAppliedSeq(request.getAppliedSeq())
            .setStateVersion(before.getStateVersion() + 1)
            .setRecoveredTotal(before.getRecoveredTotal() + 1)
            .build();
    recoveries.put(fleet, recovery);
    replica
        .output()
        .add(
            new Effect.Recovered(
                fleet.name(),
                request.getAgentId(),
                request.getTookMillis(),
                request.getEventsApplied(),
                request.getReplayMillis()));
  }
}
