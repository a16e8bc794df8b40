package io.caxton.state.agent;

import io.caxton.state.checkpoint.UploadStore;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.epoch.RecoveryDeaths;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.FailureCause;
import io.caxton.state.task.TaskReturns;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.Criticality;
import io.caxton.v1.PlannedTask;
import io.caxton.v1.RecoveryRecord;
import io.caxton.v1.Refusal;
import io.caxton.v1.RegisterAgentRequest;
import java.util.List;
import java.util.Optional;

/** How a new instance takes an agent id over: first {@link #check}, then {@link #begin}. */
public final class NewEpoch {
  static final int LEASE_MILLIS = 10_000;

  private final Replica replica;
  private final AgentStore agents;
  private final UploadStore uploads;
  private final RecoveryStore recoveries;
  private final AgentMoves moves;
  private final TaskReturns returns;

  /** The agent now, and what the instance before held. */
  public record Begun(Fleet fleet, Agent agent, List<PlannedTask> returned) {}

  public NewEpoch(
      Replica replica,
      AgentStore agents,
      UploadStore uploads,
      RecoveryStore recoveries,
      AgentMoves moves,
      TaskReturns returns) {
    this.replica = replica;
    this.agents = agents;
    this.uploads = uploads;
    this.recoveries = recoveries;
    this.moves = moves;
    this.returns = returns;
  }

  /** Empty if it may begin; {@code fleet} is null if it holds nothing. */
  public Optional<Refusal> check(Fleet fleet, RegisterAgentRequest request) {
    if (fleet == null) {
      return replica.checkFleets();
    }
    Optional<Refusal> noQueue = moves.workers.check(fleet, request);
    if (noQueue.isPresent()) {
      return noQueue;
    }
    Agent before = fleet.agents().get(request.getAgentId());
    if (before == null) {
      return agents.hasRoom(fleet)
          ? Optional.empty()
          : Optional.of(Refusals.limit("agents", replica.limits().agentsMax()));
    }
    RecoveryRecord recovery = afterDeath(fleet, before);
    return RecoveryDeaths.isQuarantined(recovery)
        ? Optional.of(AgentGuard.quarantined(recovery))
        : Optional.empty();
  }

  /** The agent's recoveries, the one under way counted as dead: another instance asks. */
  public static RecoveryRecord afterDeath(Fleet fleet, Agent before) {
    RecoveryRecord recovery = fleet.recoveryOf(before.getId());
    return RecoveryStore.isRecovering(before) ? RecoveryDeaths.after(recovery) : recovery;
  }

  /** What ran in the epoch before goes back, charged. */
  public Begun begin(RegisterAgentRequest request, AgentState state) {
    Fleet known = replica.fleets().get(request.getFleet());
    Fleet fleet = known == null ? replica.fleets().add(request.getFleet()) : known;
    Agent before = fleet.agents().get(request.getAgentId());
    List<PlannedTask> returned = List.of();
    if (before != null) {
      if (RecoveryStore.isRecovering(before)) {
        recoveries.died(fleet, before.getId());
      }
      uploads.discard(fleet, before.getId());
      returned = returns.returnAll(fleet, before, FailureCause.AGENT_RESTARTED);
      replica.output().add(new Effect.EpochEnded(fleet.name(), before.getId(), before.getEpoch()));
    }
    if (before == null) {
      agents.makeRoom(fleet);
    }
    long epoch =
        before == null
            ? replica.progress().firstEpoch()
            : replica.progress().epochAfter(before.getEpoch());
    Agent agent = agent(request, epoch, state);
    if (before != null && replica.progress().featureLevel() >= FeatureLevel.UPKEEP) {
      agent =
          agent.toBuilder()
              .setPredecessor(Overlaps.of(before))
              .addAllRecentQueues(before.getRecentQueuesList())
              .build();
    }
    moves.put(fleet, agent);
    if (request.hasWorker()) {
      moves.workers.declare(fleet, request.getWorker());
    }
    return new Begun(fleet, agent, returned);
  }

  private Agent agent(RegisterAgentRequest request, long epoch, AgentState state) {
    long position = replica.progress().position();
    int leaseMillis = request.getLeaseMillis() == 0 ? LEASE_MILLIS : request.getLeaseMillis();
    return Agent.newBuilder()
        .setId(request.getAgentId())
        .setEpoch(epoch)
        .setState(state)
        .addAllCapabilities(request.getCapabilitiesList())
        .addAllLabels(Labels.sorted(request.getLabelsList()))
        .setCriticality(criticality(request))
        .setLeaseMillis(leaseMillis)
        .setLeaseUntilTick(replica.progress().tick() + leaseMillis)
        .setRegisteredPosition(position)
        .setRevision(position)
        .setRegisteredWallMillis(replica.progress().wallMillis())
        .setInstance(request.getInstance())
        .setVersion(request.getWorker().getVersion())
        .setFunctionQueue(request.getWorker().getQueue())
        .build();
  }

  public static Criticality criticality(RegisterAgentRequest request) {
    return request.getCriticality() == Criticality.CRITICALITY_UNSPECIFIED
        ? Criticality.CRITICALITY_NORMAL
        : request.getCriticality();
  }
}
