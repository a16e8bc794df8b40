package io.caxton.state;

import static io.caxton.state.frame.CommandKind.internal;

import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import io.caxton.v1.ConfirmDigest;
import io.caxton.v1.NoOp;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.RaisedFeatureLevel;
import io.caxton.v1.Reply;
import io.caxton.v1.Sweep;
import io.caxton.v1.Swept;
import io.caxton.v1.TakeDigest;
import java.util.List;

/** The commands that are about no noun but about the replica as a whole. */
final class ReplicaRoom {
  static final List<CommandKind<ReplicaRoom, ?>> COMMANDS =
      List.of(
          internal(Command::getSweep, room -> room::sweep),
          internal(Command::getNoOp, room -> ReplicaRoom::noOp),
          internal(Command::getRaiseFeatureLevel, room -> room::raise),
          internal(Command::getTakeDigest, room -> ReplicaRoom::takeDigest),
          internal(Command::getConfirmDigest, room -> ReplicaRoom::confirmDigest));

  private static final Reply NO_OP = Reply.newBuilder().setNoOp(NoOp.getDefaultInstance()).build();

  private final Replica replica;
  private final Upkeep upkeep;

  ReplicaRoom(Replica replica, List<Room> rooms) {
    this.replica = replica;
    this.upkeep = new Upkeep(replica, rooms);
  }

  private Reply sweep(Sweep sweep) {
    return Reply.newBuilder().setSweep(Swept.newBuilder().setItems(upkeep.sweep(sweep))).build();
  }

  private static Reply noOp(NoOp command) {
    return NO_OP;
  }

  private Reply raise(RaiseFeatureLevel command) {
    boolean hadSafeguards = replica.progress().hasSafeguards();
    replica.progress().raiseFeatureLevel(command.getLevel());
    if (!hadSafeguards && replica.progress().hasSafeguards()) {
      upkeep.safeguardsBegan();
    }
    return Reply.newBuilder()
        .setRaiseFeatureLevel(
            RaisedFeatureLevel.newBuilder().setLevel(replica.progress().featureLevel()))
        .build();
  }

  private static Reply takeDigest(TakeDigest command) {
    return Reply.newBuilder().setTakeDigest(command).build();
  }

  private static Reply confirmDigest(ConfirmDigest command) {
    return Reply.newBuilder().setConfirmDigest(command).build();
  }
}
