package io.caxton.server.grpc;

import io.caxton.server.grpc.call.Reads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListBudgetsResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.TreeMap;

/** Budgets over gRPC. */
final class BudgetsService extends BudgetsGrpc.BudgetsImplBase {
  private final Reads reads;

  BudgetsService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void listBudgets(ListBudgetsRequest request, StreamObserver<ListBudgetsResponse> call) {
    reads.answerPage(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        state ->
            List.copyOf(
                new TreeMap<>(state.fleet(request.getFleet()).rows(FleetTable.BUDGETS)).values()),
        slice ->
            ListBudgetsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllBudgets(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
