package io.caxton.server.grpc.apart;

import com.google.protobuf.ByteString;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictsGrpc;
import io.caxton.v1.GetConflictRequest;
import io.caxton.v1.GetConflictResponse;
import io.caxton.v1.ListConflictsRequest;
import java.util.stream.Stream;

/** Conflicts over gRPC. */
public final class ConflictsService extends ConflictsGrpc.ConflictsImplBase {
  public ConflictsService(ReadCalls calls) {
    calls.lookUp(ConflictsGrpc.getGetConflictMethod(), ConflictsService::getConflict);
    calls.table(ConflictsGrpc.getListConflictsMethod(), ConflictsService::listConflicts);
  }

  private static GetConflictResponse.Builder getConflict(State state, GetConflictRequest request) {
    Conflict conflict =
        state.fleet(request.getFleet()).rows(FleetTable.CONFLICTS).get(request.getId());
    if (conflict == null) {
      throw RefusedException.notFound("conflict", request.getId());
    }
    return GetConflictResponse.newBuilder().setConflict(conflict);
  }

  private static Stream<Keyed<Conflict>> listConflicts(
      State state, ListConflictsRequest request, ByteString after) {
    return state
        .fleet(request.getFleet())
        .table(FleetTable.CONFLICTS)
        .scanAfter((request.getAll() ? RowKeys.byAge() : RowKeys.open()).build(), after)
        .filter(row -> row.item().getId().startsWith(request.getIdPrefix()))
        .map(row -> row.map(one -> one.toBuilder().clearStep().build()));
  }
}
