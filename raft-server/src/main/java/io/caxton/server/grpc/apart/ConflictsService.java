package io.caxton.server.grpc.apart;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictsGrpc;
import io.caxton.v1.GetConflictRequest;
import io.caxton.v1.GetConflictResponse;
import io.caxton.v1.ListConflictsRequest;
import io.caxton.v1.ListConflictsResponse;
import io.grpc.stub.StreamObserver;

/** Conflicts over gRPC. */
public final class ConflictsService extends ConflictsGrpc.ConflictsImplBase {
  private final Reads reads;

  public ConflictsService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void getConflict(GetConflictRequest request, StreamObserver<GetConflictResponse> call) {
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) -> {
          Conflict conflict =
              state.fleet(request.getFleet()).rows(FleetTable.CONFLICTS).get(request.getId());
          if (conflict == null) {
            throw RefusedException.notFound("conflict", request.getId());
          }
          return GetConflictResponse.newBuilder().setInfo(info).setConflict(conflict).build();
        });
  }

  @Override
  public void listConflicts(
      ListConflictsRequest request, StreamObserver<ListConflictsResponse> call) {
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) ->
            state
                .fleet(request.getFleet())
                .table(FleetTable.CONFLICTS)
                .scanAfter((request.getAll() ? RowKeys.byAge() : RowKeys.open()).build(), after)
                .filter(row -> row.item().getId().startsWith(request.getIdPrefix()))
                .map(row -> row.map(one -> one.toBuilder().clearStep().build())),
        slice ->
            ListConflictsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllConflicts(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
