package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The recorded operations that a replay has not begun yet, and how long it waits for them. */
final class ExpectedOperations {
  /**
   * How long a replay waits for a recorded operation whose thread may be behind a lock or timer.
   */
  private static final long PATIENCE_MILLIS = 5_000;

  /** The same for an operation that a step or effect may have begun on a pool's thread. */
  private static final long NESTED_PATIENCE_MILLIS = 250;

  private static final long LAG_MILLIS_MAX = 60_000;
  private static final long QUEUED_MILLIS_MAX = 600_000;
  private static final long QUEUED_CHECK_MILLIS = 1_000;

  /** The keys that were skipped although their thread may only have been slow. */
  final Set<String> overtaken = new HashSet<>();

  final PassedBranches passed;
  final Stragglers stragglers;

  /** The code is known to have seen another order than before. */
  boolean reordered;

  /** When the wait for the first missing operation ends. */
  long deadlineMillis;

  private final long nestedPatienceMillis;
  private final long permitPatienceMillis;
  private final Deque<RecordedEffect> expected;

  /** The skipped entries whose outcomes can still be delivered in order. */
  private final PriorityQueue<RecordedEffect> deferred =
      new PriorityQueue<>(Comparator.comparingInt(RecordedEffect::getOutcome));

  private final Set<String> begun = ConcurrentHashMap.newKeySet();
  private final long number = Gridlock.SHARED.nextNumber();
  private String awaited = "";
  private final Scope scope;
  private final History history;
  private final Activity activity;
  private final Set<Operation> open;
  private final List<Operation> held;
  private boolean patient = true;
  private boolean lostPermit;

  /** The last outcome of the steps and effects that the code has begun. */
  private int lastCall;

  private int nestedMisses;

  /** Since when the replay waits for the first missing operation, or 0. */
  private long behindMillis;

  /** Since when it waits because of {@link Contention}, or 0. */
  private long queuedMillis;

  /** The queue owns {@code open} and {@code held}. */
  ExpectedOperations(Scope scope, Set<Operation> open, List<Operation> held) {
    this.scope = scope;
    this.open = open;
    this.held = held;
    history = scope.live.history;
    activity = scope.activity;
    passed = new PassedBranches(history);
    stragglers = new Stragglers(history.repaired.getOrDefault(scope.prefix, List.of()), begun);
    nestedPatienceMillis = scope.live.replays() > 0 ? PATIENCE_MILLIS : NESTED_PATIENCE_MILLIS;
    permitPatienceMillis = Math.min(PATIENCE_MILLIS, 1_000L * (1 + scope.live.replays()));
    expected = new ArrayDeque<>(history.begunIn(scope.prefix));
  }

  void began(Operation operation) {
    begun.add(operation.key);
  }

  void settled(Operation operation) {
    lastCall = operation.hasCode() ? Math.max(lastCall, operation.number) : lastCall;
  }

  List<RecordedEffect> missingEffects() {
    return expected.stream()
        .filter(
            each -> each.getKind() == EntryKind.ENTRY_KIND_EFFECT && !begun.contains(each.getKey()))
        .toList();
  }

  void skipPassed(Operation head) {
    while (hasPassed(head)) {
      RecordedEffect skipped = skip();
      passed.add(skipped, () -> siblingHolds(skipped));
    }
    behindMillis = 0;
  }

  private RecordedEffect skip() {
    RecordedEffect skipped = expected.remove();
    // A finished step may have begun it on a pool's thread, but so may a branch that still waits.
    if (skipped.getOrigin().getSite() == 0
        || !mayBeNested(skipped)
        || scope.waiters.stream().anyMatch(each -> !each.thread.equals(scope.main))) {
      history.noteSkipped(skipped);
    }
    return skipped;
  }

  /** Whether the code has begun an operation that once followed the first missing one. */
  boolean hasPassed(Operation head) {
    int outcome = missing() == null ? 0 : expected.peek().getOutcome();
    return outcome > 0 && outcome < history.entries.get(head.key).getOrigin().getTurn();
  }

  /** Returns the first recorded operation that the code has not begun, or null. */
  RecordedEffect missing() {
    while (!expected.isEmpty() && begun.contains(expected.peek().getKey())) {
      expected.remove();
      queuedMillis = 0;
      behindMillis = 0;
    }
    return expected.peek();
  }

  private boolean mayBegin(RecordedEffect missing) {
    return activity.mayAdvance()
        || activity.unordered > 0
        || missing.getOrigin().getLagMillis() > 0;
  }

  /** Whether a recorded operation that the code has not reached followed this outcome. */
  boolean followed(int outcome) {
    return outcome > 0 && missing() != null && expected.getLast().getOrigin().getTurn() > outcome;
  }

  boolean isBehind(RecordedEffect missing) {
    return isBehind(missing, false);
  }

  /** With {@code timed}, the code is in a wait that will end by itself. */
  boolean isBehind(RecordedEffect missing, boolean timed) {
    if (!patient || !mayBegin(missing)) {
      return false;
    }
    long now = Threads.millis();
    behindMillis = behindMillis == 0 ? now : behindMillis;
    awaited = missing.getKey();
    long lag =
        Math.min(
            timed ? Long.MAX_VALUE : LAG_MILLIS_MAX, 3L * missing.getOrigin().getLagMillis() / 2);
    if (mayBeNested(missing)) {
      // The wait shrinks, because each step of a loop may have such operations.
      deadlineMillis = behindMillis + ((nestedPatienceMillis + lag) >> Math.min(30, nestedMisses));
      if (now >= deadlineMillis) {
        behindMillis = 0;
        nestedMisses += held.isEmpty() ? 1 : 0;
      }
      return now < deadlineMillis;
    }
    deadlineMillis =
        behindMillis + (hasLostPermit(missing) ? permitPatienceMillis : PATIENCE_MILLIS + lag);
    if (now >= deadlineMillis
        && missing.getOrigin().getSite() != 0
        && Contention.isBusy(now - behindMillis)
        && !siblingHolds(missing)) {
      deadlineMillis = now + QUEUED_CHECK_MILLIS;
    }
    // After a code change, the same operation may be missing from each turn of a loop.
    patient = Threads.millis() < deadlineMillis;
    return patient;
  }

  /**
   * Whether a sibling that once began after the missing call has begun first, and may hold its
   * permit.
   */
  private boolean hasLostPermit(RecordedEffect missing) {
    String name = Keys.withoutDigits(missing.getKey());
    return missing.getOutcome() > 0
        && open.stream()
            .anyMatch(
                each ->
                    each.hasCode()
                        && each.number != 0
                        && history.entries.get(each.key).getOrigin().getTurn()
                            > missing.getOutcome()
                        && Keys.withoutDigits(each.key).equals(name));
  }

  private boolean siblingHolds(RecordedEffect missing) {
    String name = Keys.withoutDigits(missing.getKey());
    return open.stream().anyMatch(each -> Keys.withoutDigits(each.key).equals(name));
  }

  /** Whether the code has no thread in sight, and a step or effect was running at the time. */
  boolean mayBeNested(RecordedEffect missing) {
    return !activity.mayAdvance()
        && activity.unordered == 0
        && ((missing.getOutcome() > 0 && missing.getOutcome() < lastCall)
            || held.stream()
                .anyMatch(each -> each.hasCode() && each.scope.main.equals(each.caller)));
  }

  boolean isQueued(Operation head) {
    return isQueued(
        head,
        missing(),
        expected.stream().takeWhile(each -> each.getOrigin().getTurn() <= head.number));
  }

  private boolean isQueued(
      Operation head, RecordedEffect first, Stream<RecordedEffect> candidates) {
    lostPermit |= hasLostPermit(first);
    if (reordered || lostPermit) {
      return false; // Waiting can no longer restore the order.
    }
    // A sibling that waits for its turn may hold the permit, and then waiting cannot help.
    Set<String> holders =
        open.stream()
            .filter(each -> each.hasCode() && each.number != 0)
            .map(each -> Keys.withoutDigits(each.key))
            .collect(Collectors.toSet());
    if (candidates
        .filter(
            each -> !begun.contains(each.getKey()) && !mayBeNested(each) && overlaps(head, each))
        .filter(each -> each.getOutcome() < head.number)
        .filter(each -> !holders.contains(Keys.withoutDigits(each.getKey())))
        .noneMatch(each -> Contention.isQueued(each.getKey(), history.runId))) {
      return false;
    }
    long now = Threads.millis();
    queuedMillis = queuedMillis == 0 ? now : queuedMillis;
    awaited = first.getKey();
    deadlineMillis = now + QUEUED_CHECK_MILLIS;
    return now - queuedMillis < QUEUED_MILLIS_MAX;
  }

  /** While it is behind, returns for how long the replay should give way to others. */
  long yieldMillis() {
    return Gridlock.SHARED.delayMillis(number, awaited, begun);
  }

  void caughtUp() {
    Gridlock.SHARED.leave(number);
  }

  boolean isLate(String key, int position) {
    return overtaken.contains(key) && history.entries.get(key).getOutcome() < position;
  }

  /** Whether both were in progress together, so that this outcome or a later one may overtake. */
  private boolean overlaps(Operation head, RecordedEffect missing) {
    return mayBegin(missing)
        && history.entries.get(head.key).getOrigin().getTurn() <= missing.getOutcome();
  }

  void skipUpTo(Operation head, int last) {
    boolean onlyNested = patient && mayBeNested(missing());
    while (missing() != null
        && expected.peek().getOrigin().getTurn() <= last
        && (!onlyNested || mayBeNested(expected.peek()))) {
      RecordedEffect skipped = skip();
      behindMillis = 0;
      if (!onlyNested) {
        passed.add(skipped, () -> siblingHolds(skipped));
      }
      if (overlaps(head, skipped)) {
        overtaken.add(skipped.getKey());
        if (skipped.getOutcome() < head.number) {
          reordered |= !onlyNested;
        } else if (!onlyNested) {
          deferred.add(skipped);
        }
      }
    }
  }

  /** Gives up on the deferred entries that {@code head} overtakes, unless one is still queued. */
  boolean awaitsDeferred(Operation head) {
    while (!deferred.isEmpty() && deferred.peek().getOutcome() < head.number) {
      RecordedEffect late = deferred.peek();
      if (!begun.contains(late.getKey()) && overlaps(head, late)) {
        if (isQueued(head, late, Stream.of(late))) {
          return true;
        }
        // The handler's own thread would not be late, so its code has been removed.
        reordered |= late.getOrigin().getLagMillis() > 0;
      }
      if (begun.contains(deferred.remove().getKey())) {
        queuedMillis = 0;
      }
    }
    return false;
  }
}
