package io.caxton.server.grpc;

import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.state.quota.QuotaReads;
import io.caxton.state.view.State;
import io.caxton.v1.GetQuotaRequest;
import io.caxton.v1.GetQuotaResponse;
import io.caxton.v1.ListQuotasRequest;
import io.caxton.v1.ListQuotasResponse;
import io.caxton.v1.QuotasGrpc;

/** Serves the reads of quotas. {@link CommandCalls} serves their changes. */
final class QuotasService extends QuotasGrpc.QuotasImplBase {
  QuotasService(ReadCalls calls) {
    calls.scan(QuotasGrpc.getGetQuotaMethod(), QuotasService::getQuota);
    calls.scan(QuotasGrpc.getListQuotasMethod(), QuotasService::listQuotas);
  }

  private static GetQuotaResponse.Builder getQuota(State state, GetQuotaRequest request) {
    return GetQuotaResponse.newBuilder().setUsage(QuotaReads.usage(state, request.getFleet()));
  }

  private static ListQuotasResponse.Builder listQuotas(State state, ListQuotasRequest request) {
    return ListQuotasResponse.newBuilder()
        .addAllFleets(
            state.fleets().stream().map(fleet -> QuotaReads.usage(state, fleet)).toList());
  }
}
