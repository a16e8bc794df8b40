package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.grpc.call.Reads;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentsGrpc;
import io.caxton.v1.ListIncidentsRequest;
import io.caxton.v1.ListIncidentsResponse;
import io.grpc.stub.StreamObserver;

/** Incidents over gRPC. */
final class IncidentsService extends IncidentsGrpc.IncidentsImplBase {
  private final Reads reads;

  IncidentsService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void listIncidents(
      ListIncidentsRequest request, StreamObserver<ListIncidentsResponse> call) {
    Principal caller = Principal.current();
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            ListIncidentsResponse.newBuilder()
                .setInfo(info)
                .addAllIncidents(
                    state.header().getIncidentLog().getIncidentsList().reversed().stream()
                        .filter(incident -> isVisible(incident, caller))
                        .toList())
                .setDegradation(state.header().getDegradation())
                .build());
  }

  /** The subject of an incident about agents is FLEET/AGENT. */
  private static boolean isVisible(Incident incident, Principal caller) {
    return switch (incident.getKind()) {
      case INCIDENT_KIND_AGENTS_LOST, INCIDENT_KIND_REJOINED ->
          caller.maySee(incident.getSubject().split("/", 2)[0]);
      default -> true;
    };
  }
}
