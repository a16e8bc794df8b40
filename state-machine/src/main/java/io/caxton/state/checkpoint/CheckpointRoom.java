package io.caxton.state.checkpoint;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.v1.BeginCheckpointRequest;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteCheckpointRequest;
import io.caxton.v1.FinishCheckpointRequest;
import io.caxton.v1.PinCheckpointRequest;
import io.caxton.v1.PutCheckpointChunkRequest;
import java.util.List;

/** What the frame knows of checkpoints. */
public final class CheckpointRoom implements Room {
  public static final List<CommandKind<CheckpointRoom, ?>> COMMANDS =
      List.of(
          finishing(Command::getBeginCheckpoint, BeginCheckpointRequest::getCall)
              .policy(Footprint.WORK_LATER, Demand::exempt, Audit.NONE)
              .with(
                  CheckpointChecks::check,
                  room -> new BeginCheckpoint(room.replica, room.uploads)::apply),
          finishing(Command::getPutCheckpointChunk, PutCheckpointChunkRequest::getCall)
              .policy(Footprint.BODIES, Demands::of, Audit.NONE)
              .with(
                  CheckpointChecks::check,
                  room -> new PutCheckpointChunk(room.replica, room.uploads)::apply),
          finishing(Command::getFinishCheckpoint, FinishCheckpointRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  CheckpointChecks::check,
                  room ->
                      new FinishCheckpoint(room.replica, room.uploads, room.checkpoints)::apply),
          ordinary(Command::getDeleteCheckpoint, DeleteCheckpointRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id", "version"))
              .with(
                  CheckpointChecks::check,
                  room -> new DeleteCheckpoint(room.replica, room.checkpoints)::apply),
          ordinary(Command::getPinCheckpoint, PinCheckpointRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id", "version", "pinned"))
              .with(
                  CheckpointChecks::check,
                  room -> new PinCheckpoint(room.replica, room.checkpoints)::apply));

  private final Replica replica;
  private final UploadStore uploads;
  private final CheckpointStore checkpoints;

  public CheckpointRoom(Replica replica, UploadStore uploads) {
    this.replica = replica;
    this.uploads = uploads;
    checkpoints = new CheckpointStore(replica, uploads);
  }

  @Override
  public void rebuild(Fleet fleet) {
    uploads.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return uploads.sweepFirst();
  }
}
