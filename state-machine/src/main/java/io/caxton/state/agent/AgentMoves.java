package io.caxton.state.agent;

import io.caxton.state.conversation.MailRouting;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.queue.FunctionWorkers;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;

/** The ways to change a stored agent: keeps table, lease timer and feed together. */
public final class AgentMoves {
  private final Replica replica;
  private final AgentStore agents;
  private final RecoveryStore recoveries;
  private final MailRouting mailRouting;
  final FunctionWorkers workers;

  public AgentMoves(
      Replica replica,
      AgentStore agents,
      RecoveryStore recoveries,
      MailRouting mailRouting,
      TaskStore tasks) {
    workers = new FunctionWorkers(replica, tasks.queues());
    this.replica = replica;
    this.agents = agents;
    this.recoveries = recoveries;
    this.mailRouting = mailRouting;
  }

  public void put(Fleet fleet, Agent agent) {
    workers.agentChanged(fleet, fleet.agents().get(agent.getId()), agent);
    putQuietly(fleet, agent);
    replica.feed().add(fleet.name(), agent);
    mailRouting.agentChanged(fleet, agent);
  }

  /** A renewal: watches do not see it. */
  void putQuietly(Fleet fleet, Agent agent) {
    replica.fleets().touch(fleet);
    Agent before = fleet.agents().put(agent.getId(), agent);
    recoveries.agentChanged(before, agent);
    agents.index(fleet, before, agent);
    AgentLease lease = FleetAgents.of(fleet).lease(agent.getId());
    if (agent.getLeaseUntilTick() == 0) {
      agents.leases().clear(lease);
    } else {
      agents.leases().set(lease, agent.getLeaseUntilTick(), agent.getRegisteredPosition());
    }
  }

  /** Ends the epoch of an agent that has one. */
  public void end(Fleet fleet, Agent agent, AgentState state) {
    put(
        fleet,
        agent.toBuilder()
            .setState(state)
            .setLeaseUntilTick(0)
            .setRevision(replica.progress().position())
            .setEndedWallMillis(
                replica.progress().hasUpkeep() ? replica.progress().wallMillis() : 0)
            .setIdleSinceTick(replica.progress().idleTick())
            .build());
  }
}
