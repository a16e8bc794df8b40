package io.caxton.server.grpc;

import io.caxton.server.grpc.call.Reads;
import io.caxton.state.quota.QuotaReads;
import io.caxton.v1.GetQuotaRequest;
import io.caxton.v1.GetQuotaResponse;
import io.caxton.v1.ListQuotasRequest;
import io.caxton.v1.ListQuotasResponse;
import io.caxton.v1.QuotasGrpc;
import io.grpc.stub.StreamObserver;

/** Serves the reads of quotas. {@link CommandCalls} serves their changes. */
final class QuotasService extends QuotasGrpc.QuotasImplBase {
  private final Reads reads;

  QuotasService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void getQuota(GetQuotaRequest request, StreamObserver<GetQuotaResponse> call) {
    reads.answerScan(
        call,
        request,
        request.getRead(),
        (state, info) ->
            GetQuotaResponse.newBuilder()
                .setInfo(info)
                .setUsage(QuotaReads.usage(state, request.getFleet()))
                .build());
  }

  @Override
  public void listQuotas(ListQuotasRequest request, StreamObserver<ListQuotasResponse> call) {
    reads.answerScan(
        call,
        request,
        request.getRead(),
        (state, info) ->
            ListQuotasResponse.newBuilder()
                .setInfo(info)
                .addAllFleets(
                    state.fleets().stream().map(fleet -> QuotaReads.usage(state, fleet)).toList())
                .build());
  }
}
