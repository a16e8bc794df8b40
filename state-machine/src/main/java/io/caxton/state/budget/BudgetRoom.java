package io.caxton.state.budget;

import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.check.ChargeChecks;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.index.RowKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Budget;
import io.caxton.v1.CalendarPeriod;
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
              // A retry may reach a leader with another time zone database.
              .comparedAs(request -> request.toBuilder().clearZoneOffsets().build())
              .policy(
                  Footprint.SETUP,
                  Demand::rateOnly,
                  Audit.of(
                      "limit.key",
                      "limit.unit",
                      "limit.amount",
                      "period_millis",
                      "calendar",
                      "task_id"))
              .with(
                  BudgetRoom::check,
                  room ->
                      request ->
                          room.replica.inFleet(
                              request.getFleet(), fleet -> room.put(fleet, request))),
          ordinary(Command::getDeleteBudget, DeleteBudgetRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("key", "unit"))
              .with(BudgetRoom::check, room -> room::delete));

  private static final int BUDGETS_MAX = 100_000;
  private static final int ZONE_BYTES_MAX = 64;

  private final Replica replica;
  private final BudgetStore budgets;

  public BudgetRoom(Replica replica, BudgetStore budgets) {
    this.replica = replica;
    this.budgets = budgets;
  }

  private static void check(Checks checks, PutBudgetRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    boolean isCap = !request.getTaskId().isEmpty();
    ChargeChecks.charge(
        checks, Path.ROOT.in("limit"), request.getLimit().toBuilder().setCapsOnly(isCap).build());
    if (isCap) {
      CommonChecks.taskId(checks, Path.ROOT, request.getTaskId());
      if (hasCalendar(request) || request.getPeriodMillis() != 0) {
        checks.fail(
            Path.ROOT,
            "task_id",
            Checks.shown(request.getTaskId()),
            "a spending cap has no period");
      }
    }
    CommonChecks.spanOrZero(checks, Path.ROOT, "period_millis", request.getPeriodMillis());
    checks.range(
        Path.ROOT,
        "calendar",
        request.getCalendarValue(),
        0,
        CalendarPeriod.CALENDAR_PERIOD_MONTH_VALUE);
    checks.textMax(Path.ROOT, "zone", request.getZone(), ZONE_BYTES_MAX);
    if (hasCalendar(request) && request.getPeriodMillis() != 0) {
      checks.fail(
          Path.ROOT,
          "period_millis",
          Long.toString(request.getPeriodMillis()),
          "set either period_millis or calendar, not both");
    }
    if (!hasCalendar(request) && !request.getZone().isEmpty()) {
      checks.fail(
          Path.ROOT,
          "zone",
          Checks.shown(request.getZone()),
          "a zone requires calendar to be a day, week or month");
    }
  }

  private static void check(Checks checks, DeleteBudgetRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    ChargeChecks.budget(checks, Path.ROOT, request.getKey(), request.getUnit());
  }

  private static boolean hasCalendar(PutBudgetRequest request) {
    return request.getCalendar() != CalendarPeriod.CALENDAR_PERIOD_UNSPECIFIED;
  }

  /** The budget as clients see it. */
  public static Budget shown(Budget budget) {
    return budget.toBuilder().clearZoneOffsets().build();
  }

  private Reply put(Fleet fleet, PutBudgetRequest request) {
    Charge limit = request.getLimit();
    if (!request.getTaskId().isEmpty()) {
      return budgets.caps().setLimit(fleet, request.getTaskId(), limit);
    }
    Budget before = budgets.rows.get(fleet, BudgetStore.id(limit));
    if (before == null
        && fleet.table(FleetTable.BUDGETS).size() >= BUDGETS_MAX
        && budgets.rows.scan(fleet, RowKeys.byId()).count() >= BUDGETS_MAX) {
      return Refusals.reply(Refusals.limit("budgets", BUDGETS_MAX));
    }
    Budget.Builder budget =
        before != null
            ? budgets.current(before.toBuilder())
            : Budget.newBuilder()
                .setKey(limit.getKey())
                .setUnit(limit.getUnit())
                .setOrder(replica.progress().nextOrder());
    budget
        .setLimit(limit.getAmount())
        .setPeriodMillis(request.getPeriodMillis())
        .setCalendar(request.getCalendar())
        .clearPeriodEndWallMillis();
    if (hasCalendar(request)) {
      budget
          .setZone(request.getZone().isEmpty() ? "UTC" : request.getZone())
          .setZoneOffsets(request.getZoneOffsets());
    } else {
      budget.clearZone().clearZoneOffsets();
    }
    PutBudgetResponse.Builder response =
        PutBudgetResponse.newBuilder()
            .setApplied(replica.applied())
            .setBudget(shown(budgets.put(fleet, budget)));
    if (before != null && replica.progress().featureLevel() >= FeatureLevel.TIMING) {
      response.setPrevious(shown(before));
    }
    return Reply.newBuilder().setPutBudget(response).build();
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
