package io.caxton.state;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Priority;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.session.ReplyEraser;
import io.caxton.state.session.Sessions;
import io.caxton.state.time.Timer;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Command;
import io.caxton.v1.Reply;
import io.caxton.v1.ScrubClusterResponse;
import io.caxton.v1.ScrubState;
import io.caxton.v1.StoredJob;
import java.util.List;

/**
 * Prepares a scrub by removing the copies of deleted data from the state. Each node then rewrites
 * its own files.
 */
final class ScrubRoom implements Room {
  static final List<CommandKind<ScrubRoom, ?>> COMMANDS =
      List.of(
          CommandKind.withoutCall(Priority.ORDINARY, Command::getScrubCluster)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of(Audit.REPLY + "position"))
              .with((checks, request) -> {}, room -> request -> room.request()));

  /**
   * Lets retries and watches that are in flight finish, and exceeds the delay between the deletion
   * of a task and that of its history.
   */
  static final long GRACE_MILLIS = 10_000;

  private static final class Due extends Timer {}

  private final Replica replica;
  private final Progress progress;
  private final ReplyEraser replies;
  private final TimerHeap<Due> timers;
  private final Due due = new Due();

  ScrubRoom(Replica replica, Sessions sessions) {
    this.replica = replica;
    progress = replica.progress();
    replies = new ReplyEraser(replica, sessions);
    timers = replica.deadlines().wall();
  }

  private Reply request() {
    for (Fleet fleet : replica.fleets().all()) {
      if (fleet.table(FleetTable.JOBS).freeze().values().stream().anyMatch(StoredJob::hasErased)) {
        return Refusals.reply(
            Refusals.inUse(
                "fleet",
                fleet.name(),
                "has an unfinished erasure; repeat 'caxton run erase' there, and then scrub"));
      }
    }
    store(progress.scrub().toBuilder().setRequestedPosition(progress.position()));
    return Reply.newBuilder()
        .setScrubCluster(ScrubClusterResponse.newBuilder().setPosition(progress.position()))
        .build();
  }

  /**
   * Takes a step only when nothing else is due, because timers and jobs finish earlier deletions.
   */
  @Override
  public boolean sweepFirst() {
    if (!timers.isDue(progress.wallMillis())) {
      return false;
    }
    if (!replica.backlog().sweepFirst()) {
      store(step(progress.scrub().toBuilder()));
    }
    return true;
  }

  private ScrubState.Builder step(ScrubState.Builder scrub) {
    if (scrub.getRoundPosition() == 0) {
      return scrub
          .setRoundPosition(progress.position())
          .setDueWallMillis(progress.wallMillisAfter(GRACE_MILLIS));
    }
    if (replies.step(scrub)) {
      return scrub;
    }
    replica.feed().dropThrough(scrub.getRoundPosition());
    return ScrubState.newBuilder()
        .setRequestedPosition(scrub.getRequestedPosition())
        .setPreparedPosition(scrub.getRoundPosition());
  }

  private void store(ScrubState.Builder scrub) {
    if (scrub.getRoundPosition() == 0) {
      scrub.setDueWallMillis(progress.wallMillis());
    }
    progress.scrub(scrub.build());
    schedule();
  }

  /** Must also be called after a load. */
  void schedule() {
    ScrubState scrub = progress.scrub();
    if (scrub.getRequestedPosition() > scrub.getPreparedPosition()) {
      timers.set(due, scrub.getDueWallMillis(), 0);
    } else {
      timers.clear(due);
    }
  }
}
