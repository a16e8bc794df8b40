package io.caxton.state.incident;

import static io.caxton.state.frame.CommandKind.internal;

import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Priority;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.v1.Command;
import io.caxton.v1.Degradation;
import io.caxton.v1.Incident;
import io.caxton.v1.Reply;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.ResumeClusterRequest;
import io.caxton.v1.ResumeClusterResponse;
import java.util.List;

/** What the frame knows of incidents. */
public final class IncidentRoom implements Room {
  public static final List<CommandKind<IncidentRoom, ?>> COMMANDS =
      List.of(
          internal(Command::getRecordIncident, room -> room::record),
          internal(Command::getDegrade, room -> room::degrade),
          CommandKind.withoutCall(Priority.ORDINARY, Command::getResumeCluster)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("end_unknown_effects"))
              .with((checks, request) -> {}, room -> room::resume),
          CommandKind.withoutCall(Priority.ORDINARY, Command::getNoteDrill)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("drill"))
              .with(NoteDrill::check, room -> new NoteDrill(room.replica, room.incidents)::apply));

  private final Replica replica;
  private final IncidentStore incidents;

  public IncidentRoom(Replica replica) {
    this.replica = replica;
    incidents = new IncidentStore(replica.progress());
  }

  private Reply record(Incident incident) {
    return Reply.newBuilder().setRecordIncident(incidents.put(incident)).build();
  }

  private Reply resume(ResumeClusterRequest request) {
    RestoreTerms terms =
        RestoreTerms.newBuilder()
            .setUnknownEffects(
                replica.progress().restoreTerms().getUnknownEffects()
                    && !request.getEndUnknownEffects())
            .build();
    replica.progress().restoreTerms(terms);
    replica.output().add(new Effect.Resumed());
    return Reply.newBuilder()
        .setResumeCluster(ResumeClusterResponse.newBuilder().setTerms(terms))
        .build();
  }

  private Reply degrade(Degradation asked) {
    Degradation now = asked.toBuilder().setSinceWallMillis(replica.progress().wallMillis()).build();
    replica.progress().degrade(now);
    if (!replica.progress().isDegraded()) {
      replica.output().add(new Effect.Resumed());
    }
    return Reply.newBuilder().setDegrade(now).build();
  }

  @Override
  public void restored() {
    incidents.endAll("the cluster was restored meanwhile");
  }
}
