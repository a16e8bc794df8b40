package io.caxton.state.budget;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.WaitKeys;
import io.caxton.v1.Budget;
import io.caxton.v1.Charge;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The charges of one try or grant, and what they take of each spending cap. */
public record Reservation(List<Charge> charges, List<Charge> capped) {
  static final long FIRST_ESTIMATE_MAX = 4_000;

  public static Reservation ofGrant(Task task) {
    return of(task.getChargesList(), task.getCapsList(), cap -> 0);
  }

  public static Reservation ofIntent(RecordedEffect effect) {
    return new Reservation(
        effect.getReservedList(),
        effect.getReservedCount() == 0 ? List.of() : effect.getCappedList());
  }

  /** For a new try, whose estimates become amounts. */
  public static Reservation ofTry(Fleet fleet, String subject, List<Charge> charges) {
    Task task = charges.isEmpty() ? null : fleet.tasks().get(subject);
    return of(
        charges,
        task == null ? List.of() : task.getCapsList(),
        cap -> estimate(fleet.table(FleetTable.BUDGETS).get(CapStore.id(cap))));
  }

  static long estimate(Budget cap) {
    return cap.getCap().getLargestCost() != 0
        ? cap.getCap().getLargestCost()
        : Math.clamp(cap.getLimit() / 100, 1L, FIRST_ESTIMATE_MAX);
  }

  private static Reservation of(
      List<Charge> charges, List<SpendingCap> caps, ToLongFunction<SpendingCap> estimate) {
    List<Charge> capped = new ArrayList<>();
    for (SpendingCap cap : caps) {
      boolean estimated = inUnit(charges, cap.getUnit()).anyMatch(Charge::getEstimated);
      largest(charges, cap.getUnit())
          .ifPresent(
              amount ->
                  capped.add(
                      Charge.newBuilder()
                          .setKey(cap.getKey())
                          .setUnit(cap.getUnit())
                          .setEstimated(estimated)
                          .setAmount(Math.max(amount, estimated ? estimate.applyAsLong(cap) : 0))
                          .build()));
    }
    return new Reservation(charges, capped);
  }

  /** The charges, with the amounts that the caps reserved for the estimated ones. */
  public List<Charge> withEstimates() {
    return charges.stream()
        .map(
            charge ->
                charge.getEstimated()
                    ? charge.toBuilder()
                        .setAmount(largest(capped, charge.getUnit()).orElse(charge.getAmount()))
                        .build()
                    : charge)
        .toList();
  }

  /** What each cap is charged for a try that has reported these amounts. */
  public List<Charge> spentOfCaps(List<Charge> reported) {
    return capped.stream()
        .map(share -> share.toBuilder().setAmount(spent(share, reported, true)).build())
        .toList();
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
    if (charge.getKey().startsWith(WaitKeys.CAP)
        && largest(reported, charge.getUnit()).isPresent()) {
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

  static OptionalLong largest(List<Charge> charges, String unit) {
    return inUnit(charges, unit).mapToLong(Charge::getAmount).max();
  }

  private static Stream<Charge> inUnit(List<Charge> charges, String unit) {
    return charges.stream().filter(charge -> charge.getUnit().equals(unit));
  }
}
