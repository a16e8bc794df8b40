package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.v1.GetQuotaRequest;
import io.caxton.v1.GetQuotaResponse;
import io.caxton.v1.ListQuotasRequest;
import io.caxton.v1.ListQuotasResponse;
import io.caxton.v1.QuotasGrpc;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SetQuotaRequest;
import io.caxton.v1.SetQuotaResponse;
import java.util.concurrent.CompletableFuture;

/** The limits and usage of one fleet. These calls need feature level 11. */
public final class Quotas {
  private final Calls calls;
  private final String fleet;

  Quotas(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /**
   * Changes the limits that the request has; 0 removes a limit. For operators. Sets the call and
   * the fleet.
   */
  public CompletableFuture<SetQuotaResponse> set(SetQuotaRequest request) {
    return calls.mutate(
        QuotasGrpc.getSetQuotaMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /** Removes all limits. For operators. */
  public CompletableFuture<SetQuotaResponse> delete() {
    return set(
        SetQuotaRequest.newBuilder()
            .setStoredBytes(0)
            .setWaitingTasks(0)
            .setRequestsPerSecond(0)
            .build());
  }

  /** Reads the usage and the limits, also of a fleet without a quota. */
  public CompletableFuture<GetQuotaResponse> get() {
    return calls.read(
        QuotasGrpc.getGetQuotaMethod(),
        GetQuotaRequest.newBuilder().setFleet(fleet).build(),
        ReadOptions.getDefaultInstance());
  }

  /** Reads the usage and the limits of every fleet in the cluster. For operators. */
  public CompletableFuture<ListQuotasResponse> listAllFleets() {
    return calls.read(
        QuotasGrpc.getListQuotasMethod(),
        ListQuotasRequest.getDefaultInstance(),
        ReadOptions.getDefaultInstance());
  }
}
