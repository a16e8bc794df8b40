package io.caxton.state.budget;

import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.check.ChargeChecks;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Budget;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteBudgetRequest;
import io.caxton.v1.DeleteBudgetResponse;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutBudgetResponse;
import io.caxton.v1.Reply;
import java.util.List;

/** What the frame knows of budgets. */
public final class BudgetRoom implements Room {
  public static final List<CommandKind<BudgetRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getPutBudget, PutBudgetRequest::getCall)
              .with(
                  BudgetRoom::check,
                  room ->
                      request ->
                          room.replica.inFleet(
                              request.getFleet(), fleet -> room.put(fleet, request))),
          ordinary(Command::getDeleteBudget, DeleteBudgetRequest::getCall)
              .with(BudgetRoom::check, room -> room::delete));

  private static final int BUDGETS_MAX = 100_000;

  private final Replica replica;
  private final BudgetStore budgets;

  public BudgetRoom(Replica replica, BudgetStore budgets) {
    this.replica = replica;
    this.budgets = budgets;
  }

  private static void check(Checks checks, PutBudgetRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    ChargeChecks.charge(checks, Path.ROOT.in("limit"), request.getLimit());
    CommonChecks.spanOrZero(checks, Path.ROOT, "period_millis", request.getPeriodMillis());
  }

  private static void check(Checks checks, DeleteBudgetRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    ChargeChecks.budget(checks, Path.ROOT, request.getKey(), request.getUnit());
  }

  private Reply put(Fleet fleet, PutBudgetRequest request) {
    Charge limit = request.getLimit();
    Budget before = budgets.rows.get(fleet, BudgetStore.id(limit));
    if (before == null && fleet.rows(FleetTable.BUDGETS).size() >= BUDGETS_MAX) {
      return Refusals.reply(Refusals.limit("budgets", BUDGETS_MAX));
    }
    Budget.Builder budget =
        before != null
            ? budgets.current(before.toBuilder())
            : Budget.newBuilder()
                .setKey(limit.getKey())
                .setUnit(limit.getUnit())
                .setOrder(replica.progress().nextOrder());
    budget.setLimit(limit.getAmount()).setPeriodMillis(request.getPeriodMillis());
    return Reply.newBuilder()
        .setPutBudget(
            PutBudgetResponse.newBuilder()
                .setApplied(replica.applied())
                .setBudget(budgets.put(fleet, budget)))
        .build();
  }

  private Reply delete(DeleteBudgetRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    String id = BudgetStore.id(request.getKey(), request.getUnit());
    Budget budget = budgets.rows.get(fleet, id);
    if (budget == null) {
      return Refusals.reply(Refusals.notFound("budget", Fleets.nameOf(request.getFleet()), id));
    }
    if (budget.getReserved() > 0) {
      return Refusals.reply(
          Refusals.inUse("budget", id, "has " + budget.getReserved() + " reserved"));
    }
    budgets.rows.remove(fleet, budget);
    return Reply.newBuilder()
        .setDeleteBudget(DeleteBudgetResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  @Override
  public void rebuild(Fleet fleet) {
    budgets.rows.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return budgets.rows.sweepFirst(
        (fleet, budget) -> budgets.put(fleet, budgets.current(budget.toBuilder())));
  }
}
