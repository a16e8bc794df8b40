package io.caxton.state.journal;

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
import io.caxton.v1.AppendEventsRequest;
import io.caxton.v1.Command;
import io.caxton.v1.TrimEventsRequest;
import java.util.List;

/** What the frame knows of journals. */
public final class JournalRoom implements Room {
  public static final List<CommandKind<JournalRoom, ?>> COMMANDS =
      List.of(
          finishing(Command::getAppendEvents, AppendEventsRequest::getCall)
              .policy(Footprint.BODIES, Demands::of, Audit.NONE)
              .with(
                  JournalChecks::check,
                  room -> new AppendEvents(room.replica, room.appends)::apply),
          ordinary(Command::getTrimEvents, TrimEventsRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("agent_id", "through_seq"))
              .with(JournalChecks::check, room -> new TrimEvents(room.replica)::apply));

  private final Replica replica;
  private final JournalAppends appends;

  public JournalRoom(Replica replica) {
    this.replica = replica;
    appends = new JournalAppends(replica);
  }

  @Override
  public void rebuild(Fleet fleet) {
    JournalRebuild.fleet(replica.bodies(), fleet);
  }
}
