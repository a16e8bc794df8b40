package io.caxton.state.incident;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.Path;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NoteDrillRequest;
import io.caxton.v1.NoteDrillResponse;
import io.caxton.v1.Reply;
import java.util.ArrayList;
import java.util.List;

/** Keeps the result of a drill. */
final class NoteDrill {
  private static final int NAME_CHARACTERS_MAX = 32;
  private static final int INCIDENTS_MAX = 100;
  private static final int ROW_BYTES_MAX = 2 << 10;

  private final Replica replica;
  private final IncidentStore incidents;

  NoteDrill(Replica replica, IncidentStore incidents) {
    this.replica = replica;
    this.incidents = incidents;
  }

  static void check(Checks checks, NoteDrillRequest request) {
    checks.name(Path.ROOT, "drill", request.getDrill(), Characters.PLAIN, NAME_CHARACTERS_MAX);
    checks.countMax(Path.ROOT, "incident_ids", request.getIncidentIdsCount(), INCIDENTS_MAX);
    Incident row = request.getRestored();
    checks.bytesMax(Path.ROOT, "restored", row.getSerializedSize(), ROW_BYTES_MAX);
    if (request.hasRestored()
        && (row.getOpen() || row.getKind() != IncidentKind.INCIDENT_KIND_RESTORED)) {
      checks.fail(
          Path.ROOT,
          "restored",
          "an open incident or not a restore",
          "it must be a closed incident of kind RESTORED");
    }
  }

  Reply apply(NoteDrillRequest request) {
    List<Long> ids = new ArrayList<>(request.getIncidentIdsList());
    if (request.hasRestored()) {
      ids.add(incidents.put(request.getRestored()).getId());
    }
    return Reply.newBuilder()
        .setNoteDrill(
            NoteDrillResponse.newBuilder()
                .setApplied(replica.applied())
                .addAllIncidents(incidents.mark(ids, request.getDrill())))
        .build();
  }
}
