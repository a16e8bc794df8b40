package io.caxton.state.recovery;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.agent.AgentMoves;
import io.caxton.state.agent.AgentStore;
import io.caxton.state.agent.NewEpoch;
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
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRecoveryRequest;
import io.caxton.v1.ReleaseQuarantineRequest;
import io.caxton.v1.ReportRecoveryRequest;
import java.util.List;

/** What the frame knows of recoveries. */
public final class RecoveryRoom implements Room {
  public static final List<CommandKind<RecoveryRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getBeginRecovery, BeginRecoveryRequest::getCall)
              .comparedAs(request -> request.toBuilder().clearWaitMillis().build())
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  RecoveryChecks::check,
                  room ->
                      new BeginRecovery(
                              room.replica, room.recoveries, room.newEpoch, room.checkpoints)
                          ::apply),
          finishing(Command::getReportRecovery, ReportRecoveryRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  RecoveryChecks::check,
                  room -> new ReportRecovery(room.replica, room.recoveries)::apply),
          finishing(Command::getCommitRecovery, CommitRecoveryRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  RecoveryChecks::check,
                  room -> new CommitRecovery(room.replica, room.recoveries, room.moves)::apply),
          ordinary(Command::getReleaseQuarantine, ReleaseQuarantineRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id", "action"))
              .with(
                  RecoveryChecks::check,
                  room ->
                      new ReleaseQuarantine(
                              room.replica, room.recoveries, room.moves, room.checkpoints)
                          ::apply));

  private final Replica replica;
  private final RecoveryStore recoveries;
  private final AgentMoves moves;
  private final NewEpoch newEpoch;
  private final CheckpointStore checkpoints;

  public RecoveryRoom(
      Replica replica,
      TaskStore tasks,
      MailRouting mailRouting,
      UploadStore uploads,
      RecoveryStore recoveries,
      AgentStore agents) {
    this.replica = replica;
    this.recoveries = recoveries;
    moves = new AgentMoves(replica, agents, recoveries, mailRouting, tasks);
    Compensations compensations = new Compensations(replica, tasks);
    TaskReturns returns = new TaskReturns(replica, tasks, compensations);
    newEpoch = new NewEpoch(replica, agents, uploads, recoveries, moves, returns);
    checkpoints = new CheckpointStore(replica, uploads);
  }

  @Override
  public void rebuild(Fleet fleet) {
    recoveries.rebuild(fleet);
  }
}
