package io.caxton.client.run;

import io.caxton.client.call.Calls;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.Charge;
import io.caxton.v1.DeleteBudgetRequest;
import io.caxton.v1.DeleteBudgetResponse;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListBudgetsResponse;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutBudgetResponse;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;

/** The budgets of one fleet. */
public final class Budgets {
  private final Calls calls;
  private final String fleet;

  /** For the library itself. */
  public Budgets(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  public static Charge charge(String key, String unit, long amount) {
    return Charge.newBuilder().setKey(key).setUnit(unit).setAmount(amount).build();
  }

  /** Sets a limit for each period, or for all time if that is zero. What was spent stays. */
  public CompletableFuture<PutBudgetResponse> put(Charge limit, Duration period) {
    return put(
        PutBudgetRequest.newBuilder().setLimit(limit).setPeriodMillis(period.toMillis()).build());
  }

  /**
   * Sets a limit for each calendar day, week (from Monday) or month. What was spent stays until the
   * next reset. Fails with UNSUPPORTED below feature level 8.
   *
   * @param zone a region such as Europe/Berlin, or UTC
   */
  public CompletableFuture<PutBudgetResponse> put(
      Charge limit, CalendarPeriod period, ZoneId zone) {
    return put(
        PutBudgetRequest.newBuilder()
            .setLimit(limit)
            .setCalendar(period)
            .setZone(zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId())
            .build());
  }

  /** Sends the request with this client's call and fleet. */
  public CompletableFuture<PutBudgetResponse> put(PutBudgetRequest request) {
    return calls.mutate(
        BudgetsGrpc.getPutBudgetMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /** Work that names it waits until it is put again. */
  public CompletableFuture<DeleteBudgetResponse> delete(String key, String unit) {
    return calls.mutate(
        BudgetsGrpc.getDeleteBudgetMethod(),
        call ->
            DeleteBudgetRequest.newBuilder()
                .setKey(key)
                .setUnit(unit)
                .setCall(call)
                .setFleet(fleet)
                .build(),
        0);
  }

  /** One page; sets the fleet. */
  public CompletableFuture<ListBudgetsResponse> list(ListBudgetsRequest request) {
    return calls.read(
        BudgetsGrpc.getListBudgetsMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }
}
