package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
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
  private static final long TIMEOUT_MILLIS_MIN = 250;

  enum Status {
    DELIVERED,
    IDLE,
    /**
     * Code is reacting, or an operation is loading its outcome or deciding whether to try again.
     */
    LOADING,
    /** The cluster has an earlier outcome that the worker has not seen. */
    GAP,
    /** A plain timer may end, or a straggler may begin, before the next outcome. */
    EARLY,
    /** New code has added a marker, and waiting for it may have changed the order. */
    CHANGED,
    /** The code may yet begin a recorded operation. */
    BEHIND
  }

  private record Place(int number, Operation operation) {}

  /** The recorded outcomes that other threads awaited when the handler last began a new effect. */
  private Set<Integer> losers = Set.of();

  /** The first version marker without an entry, until the replay has caught up. */
  String marker = "";

  private final History history;
  private final String prefix;
  private final Activity activity;
  final Pace pace;
  final ExpectedOperations expected;
  final BranchEnds ends;
  private final ExpiredWaits expiredWaits;
  private final Set<Operation> open = new HashSet<>();
  private final Set<Operation> inserted = new HashSet<>();
  private final AddedWaits addedWaits = new AddedWaits();
  private final List<Operation> held = new ArrayList<>();
  private final PriorityQueue<Place> heap =
      new PriorityQueue<>(Comparator.comparingInt(Place::number));
  private boolean replaying;
  private boolean hasThreads;
  private boolean reacting = true;
  int position;

  /** The last signal that was taken. A wait that new code has added can be beyond the position. */
  int lastSignal;

  private long sinceMillis;

  DeliveryQueue(Scope scope) {
    history = scope.live.history;
    prefix = scope.prefix;
    // The handler's queue is created at its first operation.
    sinceMillis = scope.isRoot() ? scope.live.timedJoins.begunMillis : Threads.millis();
    activity = scope.activity;
    pace = new Pace(scope, scope.live.replays());
    ends = new BranchEnds(scope);
    expiredWaits = new ExpiredWaits(scope);
    expected = new ExpectedOperations(scope, open, held);
    replaying = prefix.isEmpty() ? !history.entries.isEmpty() : expected.missing() != null;
  }

  /** With {@code awaited}, later replays wait for the code to begin this operation. */
  void add(Operation operation, boolean awaited) {
    open.add(operation);
    expected.began(operation);
    expiredWaits.began(operation);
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
      if (ends.comesFirst(known.getOutcome())) {
        operation.origin = operation.origin.toBuilder().setTurn(position + 1).build();
        inserted.add(operation);
      } else if (operation.isLocal()) {
        inserted.add(operation);
      } else {
        addedWaits.add(operation);
      }
    } else if (awaited) {
      // A lag also tells a replay to expect a pool's thread, which it cannot see in advance.
      boolean own = Thread.currentThread().equals(operation.scope.main);
      boolean prompt = reacting && own;
      hasThreads |= !own;
      operation.origin =
          Origin.newBuilder()
              .setTurn(position + 1)
              .setScopeLength(prefix.length())
              .setLagMillis(prompt ? 0 : Math.clamp(Threads.millis() - sinceMillis, 1, 1 << 30))
              .setAfterThreads(own && hasThreads && open.size() == 1)
              .setSite(own ? 0 : site())
              .setOuterTurn(operation.scope.outerTurn)
              .build();
      if (known != null && !own && prefix.isEmpty()) {
        operation.scope.live.timedJoins.threadBegan(known, operation.origin.getLagMillis());
      }
      if (!operation.isLocal()
          && known == null
          && (!inserted.isEmpty() || expected.missing() != null)) {
        operation.origin = operation.origin.toBuilder().setInsertedAt(history.seen + 1).build();
        addedWaits.add(operation);
      }
    }
  }

  /** Lets a resume tell the next item of a batch from an undo. */
  private static int site() {
    return StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .filter(frame -> !frame.getClassName().startsWith("java."))
                        .mapToInt(
                            frame ->
                                Objects.hash(
                                    frame.getClassName(),
                                    frame.getMethodName(),
                                    frame.getByteCodeIndex()))
                        .reduce(0, (sum, frame) -> 31 * sum + frame))
        | 1;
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
      expected.settled(operation);
    }
  }

  /** The step was only interrupted. As an insertion, it would wait for its own threads. */
  void reinstate(Operation step) {
    if (!history.entries.containsKey(step.key) && inserted.remove(step)) {
      step.origin = step.origin.toBuilder().clearInsertedAt().build();
    }
  }

  void remove(Operation operation) {
    operation.number = 0;
    open.remove(operation);
    inserted.remove(operation);
    addedWaits.remove(operation);
  }

  /** Whether a recorded operation has begun after other outcomes than before. */
  boolean isOutOfTurn(Operation operation) {
    int turn = history.entries.get(operation.key).getOrigin().getTurn();
    return turn > 0 && turn != position + 1;
  }

  int missingTurn() {
    return expected.missing() == null
        ? Integer.MAX_VALUE
        : expected.missing().getOrigin().getTurn();
  }

  void addMarker(Operation operation) {
    boolean concurrent =
        !Thread.currentThread().equals(operation.scope.main)
            || activity.hasOtherThreads()
            || open.size() > 1;
    if (concurrent
        && marker.isEmpty()
        && prefix.isEmpty()
        && expected.missing() != null
        && !history.entries.containsKey(operation.key)) {
      marker = operation.key;
    }
  }

  private boolean isChanged(RecordedEffect missing) {
    return !marker.isEmpty()
        && !held.isEmpty()
        && missing != null
        && !expected.mayBeNested(missing);
  }

  /** The cancelled waits that have an outcome, which may be a signal to give back. */
  List<Operation> abandonedSignals() {
    return open.stream()
        .filter(
            each -> each.kind == EntryKind.ENTRY_KIND_SIGNAL && each.abandoned && each.number != 0)
        .toList();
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
    RecordedEffect missing = expected.missing();
    if (heap.isEmpty()) {
      if (missing != null
          && ((!held.isEmpty() && expected.isBehind(missing)) || holdsSignals(missing))) {
        return Status.BEHIND;
      }
      if (isChanged(missing)) {
        return Status.CHANGED;
      }
      replaying = missing != null;
      return admit(replaying);
    }
    Operation head = heap.peek().operation;
    if (expected.stragglers.precede(head.number)) {
      return Status.EARLY;
    }
    postponeSteps(head);
    missing = expected.missing();
    // An inserted operation comes first in its turn, because the recorded ones may follow it.
    int last = head.number;
    for (Operation each : inserted) {
      last = Math.min(last, each.origin.getTurn() - 1);
    }
    if (missing == null || missing.getOrigin().getTurn() > last) {
      if (last == head.number && expected.awaitsDeferred(head)) {
        return Status.BEHIND;
      }
      return last == head.number ? take(head, true, deliver) : takeInserted(last + 1, deliver);
    }
    boolean follows = addedWaits.precede(missing, open, history);
    if (follows && held.isEmpty() && addedWaits.endedBefore(missing)) {
      return takeInserted(missing.getOrigin().getTurn(), deliver);
    }
    // On a busy worker, every key seems to be queued.
    boolean mayQueue = held.isEmpty() && (!follows || activity.isHeldUp());
    if (expected.isBehind(missing) || (mayQueue && expected.isQueued(head))) {
      return Status.BEHIND;
    }
    if (isChanged(missing)) {
      return Status.CHANGED;
    }
    if (held.isEmpty()) {
      // The missing entry may follow a deferred one.
      if (last == head.number && expected.awaitsDeferred(head)) {
        return Status.BEHIND;
      }
      if (follows) {
        return takeInserted(missing.getOrigin().getTurn(), deliver);
      }
      expected.skipUpTo(head, last);
    } else if (expected.hasPassed(head)) {
      // A step without an entry may be an old loser, and not new.
      expected.skipPassed(head);
    } else {
      admit(true);
    }
    return next(deliver);
  }

  /** The rest of a replay may cancel a thread's wait, which must not take a signal before then. */
  private boolean holdsSignals(RecordedEffect missing) {
    List<Operation> waits =
        open.stream()
            .filter(each -> each.kind == EntryKind.ENTRY_KIND_SIGNAL && !each.abandoned)
            .filter(each -> each.caller != null && !each.caller.equals(each.scope.main))
            .toList();
    return !waits.isEmpty()
        && expected.isBehind(missing, waits.stream().anyMatch(expiredWaits::awaits));
  }

  /** Lets {@code head} pass the overdue steps, which may themselves be waiting for it. */
  private void postponeSteps(Operation head) {
    List<Operation> steps = inserted.stream().filter(each -> each.overdue && !each.placed).toList();
    if (steps.isEmpty()) {
      return;
    }
    if (history.entries.get(head.key).getOrigin().getLagMillis() == 0 && expected.hasPassed(head)) {
      expected.skipPassed(head);
    }
    for (Operation step : steps) {
      if (expected.missing() == null) {
        reinstate(step);
      } else if ((missingTurn() > head.number || !step.isAwaited())
          && step.origin.getTurn() <= head.number) {
        step.origin = step.origin.toBuilder().setTurn(head.number + 1).build();
      }
    }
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
    RecordedEffect missing = expected.missing();
    return missing != null
        && missing.getOrigin().getTurn() == added.origin.getTurn()
        && missing.getOrigin().getInsertedAt() > 0
        && added.origin.getInsertedAt() <= missing.getOutcome()
        && missing.getOutcome() < added.number
        && expected.isBehind(missing);
  }

  /** Ends the attempt if this new effect or child may replace a recorded one. */
  void checkCall(Operation call) {
    expected.passed.check(call);
    ends.check(call);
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
      for (RecordedEffect each : expected.missingEffects()) {
        if (expected.reordered || timedOut || losers.contains(each.getOrigin().getTurn() - 1)) {
          throw PassedBranches.replaced(each, effect);
        }
      }
    }
    pace.doubt(effect);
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
        if (operation.isStep()) {
          operation.limitInsertion();
        }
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
    if (prefix.isEmpty()) {
      operation.scope.live.timedJoins.delivered(
          operation, Math.max(position, inOrder ? operation.number : 0));
    }
    expiredWaits.delivering(operation);
    expected.stragglers.restart();
    expected.passed.delivering(operation);
    if (held.isEmpty() && inserted.isEmpty()) {
      expected.passed.advanced();
    }
    if (operation.kind == EntryKind.ENTRY_KIND_SIGNAL) {
      lastSignal = Math.max(lastSignal, operation.number);
    }
    if (inOrder) {
      pace.delivered(operation);
      if (operation.number > position) {
        expected.passed.arrivedInTime(operation.key);
      }
      heap.remove();
      position = Math.max(position, operation.number);
    } else if (operation.origin.getSite() != 0 && operation.kind != EntryKind.ENTRY_KIND_VALUE) {
      expected.passed.inserted(operation);
      // The inserted operation may be the loser of a race, which left no entry.
      RecordedEffect missing = ends.comesFirst(operation.number) ? null : expected.missing();
      Stream.of(history.entries.get(heap.element().operation.key), missing)
          .filter(each -> each != null && each.getOrigin().getInsertedAt() == 0)
          .forEach(expected.passed::bypass);
    }
    addedWaits.delivered(operation, inOrder);
    ends.delivered(operation, position);
    remove(operation);
    reacting = true;
    if (open.isEmpty()) {
      sinceMillis = Threads.millis();
    }
    deliver.accept(operation);
    return Status.DELIVERED;
  }
}
