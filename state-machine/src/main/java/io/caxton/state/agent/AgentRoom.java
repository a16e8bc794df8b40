package io.caxton.state.agent;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.internal;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.checkpoint.CheckpointStore;
import io.caxton.state.checkpoint.UploadStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.task.Compensations;
import io.caxton.state.task.TaskReturns;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteAgentRequest;
import io.caxton.v1.DeregisterAgentRequest;
import io.caxton.v1.DrainAgentRequest;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.Sweep;
import java.util.List;

/** What the frame knows of agents. */
public final class AgentRoom implements Room {
  public static final List<CommandKind<AgentRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getRegisterAgent, RegisterAgentRequest::getCall)
              .policy(Footprint.SETUP, Demand::exempt, Audit.NONE)
              .with(
                  AgentChecks::check,
                  room -> new RegisterAgent(room.replica, room.newEpoch)::apply),
          finishing(Command::getRenewAgents, RenewAgentsRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  AgentChecks::check,
                  room -> new RenewAgents(room.replica, room.moves, room.overlaps)::apply),
          finishing(Command::getDrainAgent, DrainAgentRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id"))
              .with(AgentChecks::check, room -> new DrainAgent(room.replica, room.moves)::apply),
          finishing(Command::getDeregisterAgent, DeregisterAgentRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id"))
              .with(
                  AgentChecks::check,
                  room ->
                      new DeregisterAgent(room.replica, room.recoveries, room.moves, room.returns)
                          ::apply),
          ordinary(Command::getDeleteAgent, DeleteAgentRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id"))
              .with(
                  AgentChecks::check,
                  room ->
                      new DeleteAgent(room.replica, room.agents, room.mailRouting, room.checkpoints)
                          ::apply),
          internal(Command::getRedeliverGrants, room -> new RedeliverGrants(room.replica)::apply));

  private final Replica replica;
  private final MailRouting mailRouting;
  private final RecoveryStore recoveries;
  private final AgentStore agents;
  private final CheckpointStore checkpoints;
  private final AgentMoves moves;
  private final TaskReturns returns;
  private final NewEpoch newEpoch;
  private final Overlaps overlaps;
  private final AgentSweep sweep;

  public AgentRoom(
      Replica replica,
      TaskStore tasks,
      MailRouting mailRouting,
      UploadStore uploads,
      RecoveryStore recoveries,
      AgentStore agents) {
    this.replica = replica;
    this.mailRouting = mailRouting;
    this.recoveries = recoveries;
    this.agents = agents;
    checkpoints = new CheckpointStore(replica, uploads);
    moves = new AgentMoves(replica, agents, recoveries, mailRouting, tasks);
    Compensations compensations = new Compensations(replica, tasks);
    returns = new TaskReturns(replica, tasks, compensations);
    newEpoch = new NewEpoch(replica, agents, uploads, recoveries, moves, returns);
    overlaps = new Overlaps(moves, returns);
    sweep = new AgentSweep(replica, agents, recoveries, moves, returns);
  }

  @Override
  public void rebuild(Fleet fleet) {
    agents.rebuild(fleet);
  }

  @Override
  public void restored() {
    replica.fleets().all().forEach(sweep::loseAll);
  }

  @Override
  public boolean sweepFirst() {
    return sweep.sweepFirst();
  }

  @Override
  public boolean forgetFirst(Fleet fleet, Sweep sweep) {
    return agents.sweepFirst(fleet, sweep.getGoneAgentMillis());
  }

  @Override
  public long nextForgetTick(Fleet fleet, Sweep sweep) {
    return replica.progress().overAt(FleetAgents.of(fleet).gone(), sweep.getGoneAgentMillis());
  }
}
