package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.schedule.BadSpecException;
import io.caxton.server.schedule.TimeZones;
import io.caxton.state.budget.BudgetRoom;
import io.caxton.state.budget.ZoneOffsetsCodec;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.Command;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListBudgetsResponse;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutBudgetResponse;
import io.grpc.stub.StreamObserver;

/** Budgets over gRPC. */
final class BudgetsService extends BudgetsGrpc.BudgetsImplBase {
  private final Writes writes;
  private final Reads reads;

  BudgetsService(Writes writes, Reads reads) {
    this.writes = writes;
    this.reads = reads;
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

  @Override
  public void listBudgets(ListBudgetsRequest request, StreamObserver<ListBudgetsResponse> call) {
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) ->
            state
                .fleet(request.getFleet())
                .table(FleetTable.BUDGETS)
                .scanAfter(RowKeys.byId().build(), after),
        slice ->
            ListBudgetsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllBudgets(slice.items().stream().map(BudgetRoom::shown).toList())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
