package io.caxton.state.session;

import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.Table;
import io.caxton.state.time.Timer;
import io.caxton.state.time.TimerHeap;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The outcomes of idempotency keys that have no session. The more there are, the sooner they
 * expire.
 */
final class KeyedOutcomes {
  private static final int KEPT_FOR_AN_HOUR_MAX = 50_000;

  /** Under load, new keys delete the expired ones before a sweep is needed. */
  private static final long SWEEP_DELAY_MILLIS = 1_000;

  private record Use(long tick, OutcomeKey key) {}

  private static final class Expiry extends Timer {}

  private final TreeSet<Use> uses =
      new TreeSet<>(
          Comparator.comparingLong(Use::tick)
              .thenComparingLong(use -> use.key().sessionId())
              .thenComparingLong(use -> use.key().sequence()));
  private final Table<OutcomeKey, Outcome> outcomes;
  private final TimerHeap<Expiry> timers;
  private final Expiry expiry = new Expiry();

  KeyedOutcomes(Replica replica, Table<OutcomeKey, Outcome> outcomes) {
    this.outcomes = outcomes;
    timers = replica.deadlines().upkeep();
  }

  int size() {
    return uses.size();
  }

  /** Returns the key's outcome and extends its lifetime; null if there is none. */
  Outcome use(OutcomeKey key, long tick) {
    Outcome outcome = outcomes.get(key);
    if (outcome != null) {
      uses.remove(new Use(outcome.getUsedTick(), key));
      store(key, outcome.toBuilder().setUsedTick(tick).build());
    }
    return outcome;
  }

  void store(OutcomeKey key, Outcome outcome) {
    outcomes.put(key, outcome);
    index(key, outcome);
  }

  void index(OutcomeKey key, Outcome outcome) {
    uses.add(new Use(outcome.getUsedTick(), key));
    schedule();
  }

  /** Deletes the least recently used key if it has expired. */
  boolean expireFirst(long tick) {
    if (uses.isEmpty() || expiresTick() > tick) {
      return false;
    }
    outcomes.remove(uses.pollFirst().key());
    schedule();
    return true;
  }

  /** The keys that share the earliest last use at or after this tick. */
  List<OutcomeKey> firstUsedFrom(long tick) {
    Use first = uses.ceiling(lowest(tick));
    List<OutcomeKey> keys = new ArrayList<>();
    if (first != null) {
      uses.subSet(first, lowest(first.tick() + 1)).forEach(use -> keys.add(use.key()));
    }
    return keys;
  }

  private static Use lowest(long tick) {
    return new Use(tick, new OutcomeKey(Long.MIN_VALUE, Long.MIN_VALUE));
  }

  void clear() {
    uses.forEach(use -> outcomes.remove(use.key()));
    uses.clear();
    schedule();
  }

  private long expiresTick() {
    long usedTick = uses.first().tick();
    if (size() > IdempotencyKeys.SESSIONS_MAX) {
      return usedTick + 120_000;
    }
    return usedTick + (size() > KEPT_FOR_AN_HOUR_MAX ? 300_000 : 3_600_000);
  }

  private void schedule() {
    if (uses.isEmpty()) {
      timers.clear(expiry);
    } else {
      timers.set(expiry, expiresTick() + SWEEP_DELAY_MILLIS, 0);
    }
  }
}
