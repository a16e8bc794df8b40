package io.caxton.state.budget;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.WaitKeys;
import io.caxton.v1.Charge;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The charges of one try or grant, and what they take of each spending cap. */
public record Reservation(List<Charge> charges, List<Charge> capped) {
  private static final long FIRST_ESTIMATE_MAX = 4_000;

  public static Reservation ofGrant(Task task) {
    return of(task.getChargesList(), task.getCapsList());
  }

  public static Reservation ofIntent(RecordedEffect effect) {
    return new Reservation(effect.getReservedList(), effect.getCappedList());
  }

  /** For a new try, whose estimates become amounts. */
  public static Reservation ofTry(Fleet fleet, String subject, List<Charge> charges) {
    Task task = charges.isEmpty() ? null : fleet.tasks().get(subject);
    return task == null
        ? of(charges, List.of())
        : of(
            charges.stream().map(charge -> estimate(fleet, task, charge)).toList(),
            task.getCapsList());
  }

  /**
   * The smallest estimate applies, so that an ancestor's large calls do not exhaust a small cap.
   */
  private static Charge estimate(Fleet fleet, Task task, Charge charge) {
    return task.getCapsList().stream()
        .filter(cap -> charge.getEstimated() && cap.getUnit().equals(charge.getUnit()))
        .map(cap -> fleet.table(FleetTable.BUDGETS).get(CapStore.id(cap)))
        .map(
            cap ->
                cap.getCap().getLargestCost() != 0
                    ? cap.getCap().getLargestCost()
                    : Math.clamp(cap.getLimit() / 10, 1L, FIRST_ESTIMATE_MAX))
        .min(Long::compare)
        .map(amount -> charge.toBuilder().setAmount(Math.max(amount, charge.getAmount())).build())
        .orElse(charge);
  }

  private static Reservation of(List<Charge> charges, List<SpendingCap> caps) {
    List<Charge> capped = new ArrayList<>();
    for (SpendingCap cap : caps) {
      inUnit(charges, cap.getUnit())
          .max(Comparator.comparingLong(Charge::getAmount))
          .ifPresent(
              largest ->
                  capped.add(largest.toBuilder().setKey(cap.getKey()).clearCapsOnly().build()));
    }
    return new Reservation(charges, capped);
  }

  /** The amounts on stored budgets and caps. */
  List<Charge> onRows() {
    return charges.isEmpty()
        ? charges
        : Stream.concat(capped.stream(), charges.stream().filter(charge -> !charge.getCapsOnly()))
            .toList();
  }

  /** {@code whole} says whether a charge without a report is spent. */
  long spent(Charge charge, List<Charge> reported, boolean whole) {
    if (charge.getKey().startsWith(WaitKeys.CAP)) {
      return inUnit(charges, charge.getUnit())
          .mapToLong(each -> spent(each, reported, whole))
          .max()
          .orElseThrow();
    }
    return inUnit(reported, charge.getUnit())
        .filter(one -> one.getKey().equals(charge.getKey()))
        .findFirst()
        .map(Charge::getAmount)
        .orElse(whole ? charge.getAmount() : 0);
  }

  private static Stream<Charge> inUnit(List<Charge> charges, String unit) {
    return charges.stream().filter(charge -> charge.getUnit().equals(unit));
  }
}
