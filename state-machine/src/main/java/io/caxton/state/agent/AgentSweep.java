package io.caxton.state.agent;

import io.caxton.state.epoch.RecoveryDeaths;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.task.FailureCause;
import io.caxton.state.task.TaskReturns;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.PlannedTask;
import java.util.List;
import java.util.TreeSet;

/** Ends agent leases that are due. */
final class AgentSweep {
  private final Replica replica;
  private final AgentStore agents;
  private final RecoveryStore recoveries;
  private final AgentMoves moves;
  private final TaskReturns returns;

  AgentSweep(
      Replica replica,
      AgentStore agents,
      RecoveryStore recoveries,
      AgentMoves moves,
      TaskReturns returns) {
    this.replica = replica;
    this.agents = agents;
    this.recoveries = recoveries;
    this.moves = moves;
    this.returns = returns;
  }

  /** Loses the agent whose lease ended first, if one has; its tasks go back, charged. */
  boolean sweepFirst() {
    if (!agents.leases().isDue(replica.progress().tick())) {
      return false;
    }
    AgentLease lease = agents.leases().first();
    Fleet fleet = lease.fleet();
    Agent agent = fleet.agents().get(lease.agentId());
    List<PlannedTask> returned = returns.returnAll(fleet, agent, FailureCause.AGENT_LOST);
    recoveries.lost(fleet, agent.getId(), returned);
    moves.end(fleet, agent, stateAfter(fleet, agent));
    replica.output().add(new Effect.EpochEnded(fleet.name(), agent.getId(), agent.getEpoch()));
    if (replica.progress().hasIncidents()) {
      replica
          .output()
          .add(new Effect.AgentLost(fleet.name(), agent, returned, replica.progress().position()));
    }
    return true;
  }

  /** After a restore each agent is lost by no fault of its own: no task is charged. */
  void loseAll(Fleet fleet) {
    for (String id : new TreeSet<>(fleet.agents().rows().keySet())) {
      Agent agent = fleet.agents().get(id).toBuilder().setFromBackup(true).build();
      if (RecoveryStore.isRecovering(agent)) {
        recoveries.left(fleet, id);
      }
      if (agent.getLeaseUntilTick() == 0) {
        moves.putQuietly(fleet, agent);
      } else {
        returns.releaseAll(fleet, agent);
        moves.end(fleet, agent, AgentState.AGENT_STATE_LOST);
      }
    }
  }

  private AgentState stateAfter(Fleet fleet, Agent agent) {
    return agent.getState() == AgentState.AGENT_STATE_RECOVERING
            && RecoveryDeaths.isQuarantined(recoveries.died(fleet, agent.getId()))
        ? AgentState.AGENT_STATE_QUARANTINED
        : AgentState.AGENT_STATE_LOST;
  }
}
