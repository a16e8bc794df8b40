package io.caxton.state.apart;

import static io.caxton.state.frame.CommandKind.internal;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.commit.LateCommit;
import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.state.value.ValueStore;
import io.caxton.v1.Command;
import io.caxton.v1.ResolveConflictRequest;
import java.util.List;

/** What the frame knows of merges and conflicts. */
public final class ApartRoom implements Room {
  public static final List<CommandKind<ApartRoom, ?>> COMMANDS =
      List.of(
          internal(
              Command::getMergeApart,
              room ->
                  new MergeCalls(room.replica, room.values, room.conflicts, room.commits)::apply),
          ordinary(Command::getResolveConflict, ResolveConflictRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("id", "side"))
              .with(
                  ResolveConflict::check,
                  room -> new ResolveConflict(room.replica, room.values, room.conflicts)::apply));

  private final Replica replica;
  private final ValueStore values;
  private final ConflictStore conflicts;
  private final LateCommit commits;

  public ApartRoom(
      Replica replica, ValueStore values, ConflictStore conflicts, LateCommit commits) {
    this.replica = replica;
    this.values = values;
    this.conflicts = conflicts;
    this.commits = commits;
  }

  @Override
  public void rebuild(Fleet fleet) {
    conflicts.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return conflicts.sweepFirst();
  }
}
