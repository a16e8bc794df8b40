package io.caxton.state.task.read;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.WaitKeys;
import io.caxton.v1.Budget;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.Charge;
import io.caxton.v1.Task;
import java.util.Optional;

/**
 * A charge that cannot be reserved until an operator changes its budget.
 *
 * @param budgetId key and unit, separated by a space
 * @param budget null if it does not exist
 */
record UnfitCharge(String budgetId, long amount, Budget budget) {
  /** Looks at a waiting task's own charges, and at the charge of the effect that suspended it. */
  static Optional<UnfitCharge> of(FleetView fleet, Task task) {
    for (Charge charge : task.getChargesList()) {
      Optional<UnfitCharge> unfit =
          of(fleet, charge.getKey() + ' ' + charge.getUnit(), charge.getAmount());
      if (unfit.isPresent() && !charge.getCapsOnly()) {
        return unfit;
      }
    }
    if (!task.getWaitsFor().startsWith(WaitKeys.BUDGET)) {
      return Optional.empty();
    }
    return WaitKeys.waitsOf(task.getId(), fleet.rows(FleetTable.WAITS)::get)
        .filter(wait -> wait.getWhat().startsWith(WaitKeys.BUDGET))
        .flatMap(
            wait ->
                of(fleet, wait.getWhat().substring(WaitKeys.BUDGET.length()), wait.getAmount())
                    .stream())
        .findFirst();
  }

  private static Optional<UnfitCharge> of(FleetView fleet, String id, long amount) {
    Budget budget = fleet.rows(FleetTable.BUDGETS).get(id);
    return budget != null && (budget.hasCap() || amount <= availableAtBest(budget))
        ? Optional.empty()
        : Optional.of(new UnfitCharge(id, amount, budget));
  }

  /** Reservations may be returned, but only a reset returns what was spent. */
  static long availableAtBest(Budget budget) {
    boolean resets =
        budget.getPeriodMillis() != 0
            || budget.getCalendar() != CalendarPeriod.CALENDAR_PERIOD_UNSPECIFIED;
    return budget.getLimit() - (resets ? 0 : budget.getSpent());
  }

  String explanation() {
    String action = " with 'caxton budget put', or cancel the task.";
    if (budget == null) {
      return "The task's charge of "
          + amount
          + " needs budget "
          + budgetId
          + ", which does not exist. Create the budget"
          + action;
    }
    String reason =
        amount > budget.getLimit()
            ? "whose limit is " + budget.getLimit()
            : "which never resets and has spent " + budget.getSpent() + " of " + budget.getLimit();
    return "The task's charge of "
        + amount
        + " can never fit budget "
        + budgetId
        + ", "
        + reason
        + ". Raise the limit"
        + action;
  }
}
