package io.caxton.state.budget;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.wait.Waits;
import io.caxton.v1.Budget;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.Charge;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reserves and settles. Invariant: a budget's reserved amount is that of all grants and intents.
 */
public final class BudgetStore implements TaskFollower {
  private static final int WOKEN_MAX = 1_000;

  /** Who was woken may never come to reserve: after this time the next ones get their turn. */
  private static final long LOOK_MILLIS = 1_000;

  static final long SPENT_MAX = Long.MAX_VALUE / 2;

  private final Replica replica;
  private final Waits waits;
  private final CapStore caps;
  final IndexedRows<Budget> rows;
  // The orders of those that this command has changed: each wakes once.
  private final Set<Long> changed = new HashSet<>();

  public BudgetStore(Replica replica, Waits waits, QuestionStore questions) {
    this.replica = replica;
    this.waits = waits;
    rows = new IndexedRows<>(replica, FleetTable.BUDGETS, BudgetStore::id);
    caps = new CapStore(replica, this, waits, questions);
  }

  public CapStore caps() {
    return caps;
  }

  static String id(String key, String unit) {
    return key + ' ' + unit;
  }

  static String id(Charge charge) {
    return id(charge.getKey(), charge.getUnit());
  }

  static String id(Budget budget) {
    return id(budget.getKey(), budget.getUnit());
  }

  private static long free(Budget budget) {
    return budget.getLimit() - budget.getSpent() - budget.getReserved();
  }

  /**
   * Returns the error for charges that can never fit a spending cap, unless a person may raise it.
   */
  public Optional<Refusal> check(Fleet fleet, String subject, Reservation wanted) {
    for (Charge share : wanted.capped()) {
      Budget cap = rows.get(fleet, id(share));
      long needed = share.getAmount() + ofGrant(fleet, subject, id(share));
      if (CapStore.lacks(cap, needed) && !CapStore.asks(cap)) {
        return Optional.of(CapStore.reached(cap, needed));
      }
    }
    return Optional.empty();
  }

  /**
   * Reserves all of a checked reservation; or nothing, and the subject waits for what this gives.
   */
  public Optional<String> reserve(Fleet fleet, String subject, Reservation wanted) {
    List<Charge> charges = wanted.onRows();
    for (Charge charge : charges) {
      Budget budget = rows.get(fleet, id(charge));
      if (budget == null
          || charge.getAmount() > free(budget)
          || (charge.getEstimated() && CapStore.awaitsFirstCost(budget))) {
        String what = "budget " + id(charge);
        long needed = charge.getAmount() + ofGrant(fleet, subject, id(charge));
        waits.add(fleet, subject, what, needed);
        if (budget != null && CapStore.lacks(budget, needed)) {
          replica.afterwards(() -> caps.ask(fleet, id(charge), needed));
        }
        return Optional.of(what);
      }
    }
    for (Charge charge : charges) {
      Budget budget = rows.get(fleet, id(charge));
      rows.put(
          fleet,
          CapStore.count(budget.toBuilder(), charge, 1)
              .setReserved(budget.getReserved() + charge.getAmount())
              .build());
    }
    return Optional.empty();
  }

  @Override
  public boolean exceedsCap(Fleet fleet, Task task) {
    return check(fleet, task.getId(), Reservation.ofGrant(task)).isPresent();
  }

  @Override
  public boolean reserve(Fleet fleet, Task task) {
    return !exceedsCap(fleet, task)
        && reserve(fleet, task.getId(), Reservation.ofGrant(task)).isEmpty();
  }

  /**
   * An attempt that only went to sleep has used what it says; any other all, unless it says less.
   */
  @Override
  public void grantEnded(Fleet fleet, Task task) {
    settle(fleet, Reservation.ofGrant(task), task.getSpentList(), task.getWaitsFor().isEmpty());
  }

  /**
   * @param whole whether a reservation counts as spent of which nothing is said
   */
  public void settle(Fleet fleet, Reservation reserved, List<Charge> said, boolean whole) {
    for (Charge charge : reserved.onRows()) {
      String id = id(charge);
      Budget budget = rows.get(fleet, id);
      // One of which nothing was reserved may have been deleted.
      if (budget != null) {
        long spent = reserved.spent(charge, said, whole);
        Budget.Builder now = CapStore.count(current(budget.toBuilder()), charge, -1);
        Reservation.largest(said, charge.getUnit())
            .ifPresent(cost -> CapStore.learn(now, charge, cost));
        put(
            fleet,
            now.setReserved(now.getReserved() - charge.getAmount())
                .setSpent(Math.min(SPENT_MAX, now.getSpent() + spent)));
      }
    }
  }

  /** Adds the reported amount of each reservation, or else all of it, to earlier spending. */
  public static List<Charge> addSpent(
      List<Charge> earlier, List<Charge> reserved, List<Charge> reported) {
    Map<String, Charge> total = new TreeMap<>();
    reserved.forEach(charge -> total.put(id(charge), charge));
    reported.forEach(charge -> total.replace(id(charge), charge));
    for (Charge charge : earlier) {
      total.merge(
          id(charge),
          charge,
          (one, other) ->
              one.toBuilder()
                  .setAmount(Math.min(SPENT_MAX, one.getAmount() + other.getAmount()))
                  .build());
    }
    return List.copyOf(total.values());
  }

  /** What a running task has reserved itself: it needs that again, too, when it is woken. */
  private static long ofGrant(Fleet fleet, String subject, String id) {
    Task task = Waits.isMessage(subject) ? null : fleet.tasks().get(subject);
    return task == null || !TaskPhase.isGranted(task)
        ? 0
        : Reservation.ofGrant(task).onRows().stream()
            .filter(one -> id(one).equals(id))
            .mapToLong(Charge::getAmount)
            .sum();
  }

  /** In the period of now. */
  Budget.Builder current(Budget.Builder budget) {
    long end = budget.getPeriodEndWallMillis();
    return end != 0 && end <= replica.progress().wallMillis()
        ? budget.clearSpent().clearPeriodEndWallMillis()
        : budget;
  }

  /** Stores it, and wakes those for whom it has room. */
  Budget put(Fleet fleet, Budget.Builder budget) {
    budget.setPeriodEndWallMillis(periodEnd(budget));
    Budget stored = rows.put(fleet, budget.clearLookWallMillis().build());
    if (changed.add(stored.getOrder())) {
      replica.afterwards(
          () -> {
            changed.remove(stored.getOrder());
            Optional.ofNullable(rows.get(fleet, id(stored)))
                .filter(now -> !CapStore.awaitsFirstCost(now))
                .ifPresent(now -> wake(fleet, now));
          });
    }
    return stored;
  }

  private long periodEnd(Budget.Builder budget) {
    long now = replica.progress().wallMillis();
    if (budget.getCalendar() != CalendarPeriod.CALENDAR_PERIOD_UNSPECIFIED) {
      // A known end stays, so that a leader whose clock is behind does not repeat a reset.
      return budget.getPeriodEndWallMillis() != 0
          ? budget.getPeriodEndWallMillis()
          : CalendarResets.after(now, budget.getCalendar(), budget.getZoneOffsets());
    }
    long period = budget.getPeriodMillis();
    return period == 0 || budget.getSpent() == 0 ? 0 : (now / period + 1) * period;
  }

  private void wake(Fleet fleet, Budget budget) {
    String what = "budget " + id(budget);
    long room = free(budget);
    Optional<StoredWait> next = waits.first(fleet, what);
    for (int woken = 0;
        woken < WOKEN_MAX
            && !replica.work().isReached()
            && next.isPresent()
            && isDecided(budget, next.get(), room);
        woken++) {
      room -= next.get().getAmount();
      waits.wake(fleet, what);
      next = waits.first(fleet, what);
    }
    if (next.isPresent() && isDecided(budget, next.get(), free(budget))) {
      rows.put(
          fleet,
          budget.toBuilder()
              .setLookWallMillis(replica.progress().wallMillis() + LOOK_MILLIS)
              .build());
    }
  }

  /** Work that can no longer fit a cap wakes too, in order to fail or to ask. */
  private static boolean isDecided(Budget budget, StoredWait wait, long room) {
    return wait.getAmount() <= room
        || (CapStore.lacks(budget, wait.getAmount()) && budget.getCap().getQuestionId().isEmpty());
  }
}
