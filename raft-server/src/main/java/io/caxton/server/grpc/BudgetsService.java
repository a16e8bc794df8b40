package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.schedule.BadSpecException;
import io.caxton.server.schedule.TimeZones;
import io.caxton.state.budget.BudgetRoom;
import io.caxton.state.budget.ZoneOffsetsCodec;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.Budget;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.Command;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutBudgetResponse;
import io.grpc.stub.StreamObserver;
import java.util.stream.Stream;

/** Budgets over gRPC. */
final class BudgetsService extends BudgetsGrpc.BudgetsImplBase {
  private final Writes writes;

  BudgetsService(Writes writes, ReadCalls calls) {
    this.writes = writes;
    calls.table(BudgetsGrpc.getListBudgetsMethod(), BudgetsService::listBudgets);
  }

  @Override
  public void putBudget(PutBudgetRequest request, StreamObserver<PutBudgetResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          writes.check(Command.newBuilder().setPutBudget(request).build());
          return writes
              .propose(Principal.command().setPutBudget(withZoneOffsets(request)).build())
              .thenApply(result -> result.reply().getPutBudget());
        });
  }

  private static PutBudgetRequest withZoneOffsets(PutBudgetRequest request) {
    if (request.hasZoneOffsets()) {
      throw RefusedException.invalid(
          "zone_offsets", "is set by the server; name the time zone in zone instead");
    }
    if (request.getZone().isEmpty()) {
      return request;
    }
    try {
      return request.toBuilder()
          .setZoneOffsets(
              ZoneOffsetsCodec.encode(TimeZones.named("zone", request.getZone()).getRules()))
          .build();
    } catch (BadSpecException e) {
      throw RefusedException.invalid(e.field(), e.getMessage());
    }
  }

  private static Stream<Keyed<Budget>> listBudgets(
      State state, ListBudgetsRequest request, ByteString after) {
    return state
        .fleet(request.getFleet())
        .table(FleetTable.BUDGETS)
        .scanAfter(RowKeys.byId().build(), after)
        .map(row -> row.map(BudgetRoom::shown));
  }
}
