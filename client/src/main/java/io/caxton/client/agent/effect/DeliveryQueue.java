package io.caxton.client.agent.effect;

import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Delivers a scope's outcomes by number, each after the operations that began before it in the
 * history. A recorded operation that the code no longer begins is skipped.
 */
final class DeliveryQueue {
  /**
   * How long a replay waits for a recorded operation whose thread may be behind a lock or timer.
   */
  private static final long PATIENCE_MILLIS = 5_000;

  /** The same for an operation that a step or effect may have begun on a pool's thread. */
  private static final long NESTED_PATIENCE_MILLIS = 250;

  private static final long TIMEOUT_MILLIS_MIN = 250;
  private static final long LAG_MILLIS_MAX = 60_000;
  private static final long QUEUED_MILLIS_MAX = 600_000;
  private static final long QUEUED_CHECK_MILLIS = 1_000;

  enum Status {
    DELIVERED,
    IDLE,
    /**
     * Code is reacting, or an operation is loading its outcome or deciding whether to try again.
     */
    LOADING,
    /** The cluster has an earlier outcome that the worker has not seen. */
    GAP,
    /** A plain timer may end before the next outcome. */
    EARLY,
    /** New code has added a marker, and waiting for it may have changed the order. */
    CHANGED,
    /** The code may yet begin a recorded operation. */
    BEHIND
  }

  private record Place(int number, Operation operation) {}

  /** The keys that were skipped although their thread may only have been slow. */
  final Set<String> overtaken = new HashSet<>();

  /** The code is known to have seen another order than before. */
  private boolean reordered;

  /** The recorded outcomes that other threads awaited when the handler last began a new effect. */
  private Set<Integer> losers = Set.of();

  /** When {@link Status#BEHIND} ends. */
  long deadlineMillis;

  /** The first version marker without an entry, until the replay has caught up. */
  String marker = "";

  private final History history;
  private final String prefix;
  private final Activity activity;
  final Pace pace;
  private final ExpiredWaits expiredWaits;
  private final long nestedPatienceMillis;
  private final Deque<RecordedEffect> expected;
  private final Set<Operation> open = new HashSet<>();
  private final Set<Operation> inserted = new HashSet<>();

  /** The waits that began beside inserted calls. They compete with those, but delay nothing. */
  private final Set<Operation> addedWaits = new HashSet<>();

  private final Set<String> begun = new HashSet<>();
  private final List<Operation> held = new ArrayList<>();
  private final PriorityQueue<Place> heap =
      new PriorityQueue<>(Comparator.comparingInt(Place::number));
  private boolean replaying;
  private boolean patient = true;
  private boolean reacting = true;
  private int position;

  /** The last outcome of the steps and effects that the code has begun. */
  private int lastCall;

  private int nestedMisses;

  /** Since when the replay waits for the first missing operation, or 0. */
  private long behindMillis;

  /** Since when it waits because of {@link Contention}, or 0. */
  private long queuedMillis;

  private long sinceMillis = Threads.millis();

  DeliveryQueue(Scope scope) {
    history = scope.live.history;
    prefix = scope.prefix;
    activity = scope.activity;
    pace = new Pace(scope, scope.live.replays());
    expiredWaits = new ExpiredWaits(scope);
    nestedPatienceMillis = scope.live.replays() > 0 ? PATIENCE_MILLIS : NESTED_PATIENCE_MILLIS;
    expected = new ArrayDeque<>(history.begunIn(prefix));
    replaying = prefix.isEmpty() ? !history.entries.isEmpty() : !expected.isEmpty();
  }

  /** With {@code awaited}, later replays wait for the code to begin this operation. */
  void add(Operation operation, boolean awaited) {
    open.add(operation);
    begun.add(operation.key);
    expiredWaits.began();
    RecordedEffect known = history.entries.get(operation.key);
    if (replaying
        && known == null
        && operation.kind == EntryKind.ENTRY_KIND_EFFECT
        && Thread.currentThread().equals(operation.scope.main)) {
      losers =
          open.stream()
              .filter(each -> expiredWaits.joined && each.number > 0 && !each.waiters.isEmpty())
              .map(each -> each.number)
              .collect(Collectors.toSet());
    }
    if (known != null && known.getOrigin().getInsertedAt() > 0) {
      operation.origin = known.getOrigin();
      (operation.isLocal() ? inserted : addedWaits).add(operation);
    } else if (awaited) {
      // A lag also tells a replay to expect a pool's thread, which it cannot see in advance.
      boolean prompt = reacting && Thread.currentThread().equals(operation.scope.main);
      operation.origin =
          Origin.newBuilder()
              .setTurn(position + 1)
              .setScopeLength(prefix.length())
              .setLagMillis(prompt ? 0 : Math.clamp(Threads.millis() - sinceMillis, 1, 1 << 30))
              .build();
      if (!operation.isLocal() && known == null && (!inserted.isEmpty() || missing() != null)) {
        operation.origin = operation.origin.toBuilder().setInsertedAt(history.seen + 1).build();
        addedWaits.add(operation);
      }
    }
  }

  /** The rest of a replay may still cancel an operation, so it must not act before then. */
  void hold(Operation operation) {
    if (operation.number != 0) {
      operation.superseded = operation.number;
    }
    operation.number = 0;
    if (replaying && operation.admitted == null) {
      operation.admitted = new CompletableFuture<>();
      held.add(operation);
    }
  }

  void settle(Operation operation, int number) {
    if (operation.number != number
        && (operation.ready || number != operation.superseded)
        && open.contains(operation)) {
      operation.number = number;
      heap.add(new Place(number, operation));
      lastCall = operation.hasCode() ? Math.max(lastCall, number) : lastCall;
    }
  }

  void remove(Operation operation) {
    operation.number = 0;
    open.remove(operation);
    inserted.remove(operation);
    addedWaits.remove(operation);
  }

  int missingTurn() {
    return missing() == null ? Integer.MAX_VALUE : expected.peek().getOrigin().getTurn();
  }

  void addMarker(Operation operation) {
    boolean concurrent =
        !Thread.currentThread().equals(operation.scope.main)
            || activity.hasOtherThreads()
            || open.size() > 1;
    if (concurrent
        && marker.isEmpty()
        && prefix.isEmpty()
        && missing() != null
        && !history.entries.containsKey(operation.key)) {
      marker = operation.key;
    }
  }

  private boolean isChanged(RecordedEffect missing) {
    return !marker.isEmpty() && !held.isEmpty() && missing != null && !mayBeNested(missing);
  }

  boolean isEmpty() {
    return heap.isEmpty() && held.isEmpty();
  }

  /** Delivers at most one outcome. Call this when the code is idle. */
  Status next(Consumer<Operation> deliver) {
    reacting = false;
    expiredWaits.observe();
    while (!heap.isEmpty() && heap.peek().operation.number != heap.peek().number) {
      heap.remove();
    }
    RecordedEffect missing = missing();
    if (heap.isEmpty()) {
      if (missing != null && !held.isEmpty() && isBehind(missing)) {
        return Status.BEHIND;
      }
      if (isChanged(missing)) {
        return Status.CHANGED;
      }
      replaying = missing != null;
      return admit(replaying);
    }
    Operation head = heap.peek().operation;
    // An inserted operation comes first in its turn, because the recorded ones may follow it.
    int last = head.number;
    for (Operation each : inserted) {
      last = Math.min(last, each.origin.getTurn() - 1);
    }
    if (missing == null || missing.getOrigin().getTurn() > last) {
      return last == head.number ? take(head, true, deliver) : takeInserted(last + 1, deliver);
    }
    if (isBehind(missing) || (held.isEmpty() && isQueued(head))) {
      return Status.BEHIND;
    }
    if (isChanged(missing)) {
      return Status.CHANGED;
    }
    if (held.isEmpty()) {
      skipUpTo(head, last);
    } else if (hasPassed(head)) {
      // A step without an entry may be an old loser, and not new.
      while (hasPassed(head)) {
        expected.remove();
      }
      behindMillis = 0;
    } else {
      admit(true);
    }
    return next(deliver);
  }

  /** Whether the code has begun an operation that once followed the first missing one. */
  private boolean hasPassed(Operation head) {
    int outcome = missing() == null ? 0 : expected.peek().getOutcome();
    return outcome > 0 && outcome < history.entries.get(head.key).getOrigin().getTurn();
  }

  private Status takeInserted(int turn, Consumer<Operation> deliver) {
    return Stream.concat(
            inserted.stream().filter(each -> each.origin.getTurn() == turn), addedWaits.stream())
        .filter(each -> each.number != 0)
        .min(Comparator.comparingInt(each -> each.number))
        .map(first -> followsMissing(first) ? Status.BEHIND : take(first, false, deliver))
        .orElseGet(() -> admit(true));
  }

  private boolean followsMissing(Operation added) {
    RecordedEffect missing = missing();
    return missing != null
        && missing.getOrigin().getTurn() == added.origin.getTurn()
        && missing.getOrigin().getInsertedAt() > 0
        && added.origin.getInsertedAt() <= missing.getOutcome()
        && missing.getOutcome() < added.number
        && isBehind(missing);
  }

  /** Rejects a new effect that another order of outcomes has chosen instead of a recorded one. */
  void beforeInsertedEffect(Operation effect) {
    // A timeout has expired while a call that new code added was running.
    boolean timedOut =
        expiredWaits.joined
            && effect.origin.getLagMillis() > TIMEOUT_MILLIS_MIN
            && inserted.stream()
                .anyMatch(each -> each.begunMillis + TIMEOUT_MILLIS_MIN < effect.begunMillis);
    // Another thread may merely have got its permit earlier.
    if (effect.caller == null || effect.scope.main.equals(effect.caller)) {
      for (RecordedEffect each : expected) {
        if ((reordered || timedOut || losers.contains(each.getOrigin().getTurn() - 1))
            && each.getKind() == effect.kind
            && !begun.contains(each.getKey())) {
          throw new FinalFailure(
              ("a replay began effect '%s' in place of the recorded '%s'. Take a limiter's permit"
                      + " inside the step or effect, and put changes to concurrent code behind"
                      + " run.version")
                  .formatted(effect.key, each.getKey()));
        }
      }
    }
    pace.doubt(effect);
  }

  /** Returns the first recorded operation that the code has not begun, or null. */
  private RecordedEffect missing() {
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

  private boolean isBehind(RecordedEffect missing) {
    if (!patient || !mayBegin(missing)) {
      return false;
    }
    long now = Threads.millis();
    behindMillis = behindMillis == 0 ? now : behindMillis;
    long lag = Math.min(LAG_MILLIS_MAX, 3L * missing.getOrigin().getLagMillis() / 2);
    if (mayBeNested(missing)) {
      // The wait shrinks, because each step of a loop may have such operations.
      deadlineMillis = behindMillis + ((nestedPatienceMillis + lag) >> Math.min(30, nestedMisses));
      if (now >= deadlineMillis) {
        behindMillis = 0;
        nestedMisses += held.isEmpty() ? 1 : 0;
      }
      return now < deadlineMillis;
    }
    deadlineMillis = behindMillis + PATIENCE_MILLIS + lag;
    // After a code change, the same operation may be missing from each turn of a loop.
    patient = Threads.millis() < deadlineMillis;
    return patient;
  }

  /** Whether the code has no thread in sight, and a step or effect was running at the time. */
  private boolean mayBeNested(RecordedEffect missing) {
    return !activity.mayAdvance()
        && activity.unordered == 0
        && ((missing.getOutcome() > 0 && missing.getOutcome() < lastCall)
            || held.stream()
                .anyMatch(each -> each.hasCode() && each.scope.main.equals(each.caller)));
  }

  private boolean isQueued(Operation head) {
    // A sibling that waits for its turn may hold the permit, and then waiting cannot help.
    Set<String> holders =
        open.stream()
            .filter(each -> each.hasCode() && each.number != 0)
            .map(each -> Keys.withoutDigits(each.key))
            .collect(Collectors.toSet());
    if (expected.stream()
        .takeWhile(each -> each.getOrigin().getTurn() <= head.number)
        .filter(
            each -> !begun.contains(each.getKey()) && !mayBeNested(each) && overtakes(head, each))
        .filter(each -> !holders.contains(Keys.withoutDigits(each.getKey())))
        .noneMatch(each -> Contention.isQueued(each.getKey(), history.runId))) {
      return false;
    }
    long now = Threads.millis();
    queuedMillis = queuedMillis == 0 ? now : queuedMillis;
    deadlineMillis = now + QUEUED_CHECK_MILLIS;
    return now - queuedMillis < QUEUED_MILLIS_MAX;
  }

  private boolean overtakes(Operation head, RecordedEffect missing) {
    return mayBegin(missing)
        && history.entries.get(head.key).getOrigin().getTurn() <= missing.getOutcome()
        && missing.getOutcome() < head.number;
  }

  private void skipUpTo(Operation head, int last) {
    boolean onlyNested = patient && mayBeNested(missing());
    while (missing() != null
        && expected.peek().getOrigin().getTurn() <= last
        && (!onlyNested || mayBeNested(expected.peek()))) {
      RecordedEffect skipped = expected.remove();
      behindMillis = 0;
      if (overtakes(head, skipped)) {
        overtaken.add(skipped.getKey());
        reordered |= !onlyNested;
      }
    }
  }

  private Status admit(boolean insert) {
    for (Operation operation : held) {
      if (insert && open.contains(operation) && !history.entries.containsKey(operation.key)) {
        operation.origin =
            operation.origin.toBuilder()
                .setTurn(position + 1)
                .setScopeLength(prefix.length())
                .setInsertedAt(history.seen + 1)
                .build();
        inserted.add(operation);
      }
      operation.admitted.complete(null);
    }
    held.clear();
    marker = "";
    return Status.IDLE;
  }

  private Status take(Operation operation, boolean inOrder, Consumer<Operation> deliver) {
    if (operation.number > history.seen) {
      return Status.GAP;
    }
    if (!operation.ready) {
      return Status.LOADING;
    }
    if (pace.isEarly(operation) || expiredWaits.isEarly(operation)) {
      return Status.EARLY;
    }
    expiredWaits.delivering(operation);
    if (inOrder) {
      pace.delivered(operation);
      heap.remove();
      position = Math.max(position, operation.number);
    }
    remove(operation);
    reacting = true;
    if (open.isEmpty()) {
      sinceMillis = Threads.millis();
    }
    deliver.accept(operation);
    return Status.DELIVERED;
  }
}
