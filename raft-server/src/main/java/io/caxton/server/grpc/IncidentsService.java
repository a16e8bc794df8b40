package io.caxton.server.grpc;

import io.caxton.server.grpc.call.Reads;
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
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            ListIncidentsResponse.newBuilder()
                .setInfo(info)
                .addAllIncidents(state.header().getIncidentLog().getIncidentsList().reversed())
                .setDegradation(state.header().getDegradation())
                .build());
  }
}
