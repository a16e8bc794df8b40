package io.caxton.state.session;

import static io.caxton.state.frame.CommandKind.withoutCall;

import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Priority;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import java.util.List;

/** What the frame knows of sessions. */
public final class SessionRoom implements Room {
  public static final List<CommandKind<SessionRoom, ?>> COMMANDS =
      List.of(
          withoutCall(Priority.ORDINARY, Command::getOpenSession)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  SessionChecks::check,
                  room -> new OpenSession(room.replica, room.sessions)::apply),
          withoutCall(Priority.FINISHING, Command::getKeepSession)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  SessionChecks::check,
                  room -> new KeepSession(room.replica, room.sessions)::apply),
          withoutCall(Priority.FINISHING, Command::getCloseSession)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  SessionChecks::check,
                  room -> new CloseSession(room.replica, room.sessions)::apply));

  private final Replica replica;
  private final Sessions sessions;

  public SessionRoom(Replica replica, Sessions sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  @Override
  public void restored() {
    sessions.keyed().clear();
    while (sessions.size() > 0) {
      sessions.close(sessions.expiries().first());
    }
  }

  @Override
  public boolean sweepFirst() {
    return sessions.expireFirst(replica.progress().tick())
        || sessions.keyed().expireFirst(replica.progress().tick());
  }
}
