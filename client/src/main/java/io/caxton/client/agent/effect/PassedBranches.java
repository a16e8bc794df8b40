package io.caxton.client.agent.effect;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Notices that the code has made another choice because a replay went on without a slow thread. The
 * items of a batch are independent, so only a thread that has joined others is suspect.
 */
final class PassedBranches {
  private static final String ADVICE =
      ". Take a limiter's permit inside the step or effect, and put changes to concurrent code"
          + " behind run.version";
  private static final Set<EntryKind> WAITS =
      Set.of(
          EntryKind.ENTRY_KIND_SIGNAL, EntryKind.ENTRY_KIND_SLEEP, EntryKind.ENTRY_KIND_QUESTION);

  private final History history;

  /** For each passed key, the turn after which entries may depend on it. */
  private final Map<String, Integer> turns = new HashMap<>();

  /** The turn of the latest recorded wait that such a thread has begun. */
  private int begunWait;

  /** The same as of the last outcome that was observed without a new call. */
  private int reached;

  private final Map<Integer, String> byOutcome = new HashMap<>();
  private final Set<Thread> joiners = new HashSet<>();

  /** The keys of the operations that those threads began. */
  private final Set<String> suspects = new HashSet<>();

  /** Another call from one of these is the same addition in another item. */
  private final Set<Integer> addedSites = new HashSet<>();

  /** The inserted operations whose threads have not gone on to a recorded one. */
  private final SetMultimap<Thread, Integer> insertions = HashMultimap.create();

  private RecordedEffect firstPassed;
  private Operation lastDelivered;

  /** The first key that an inserted operation has passed. */
  private String bypassed = "";

  /** A sibling may have held the permit of the first passed operation. */
  private boolean lostPermit;

  PassedBranches(History history) {
    this.history = history;
  }

  void add(RecordedEffect entry, BooleanSupplier siblingHolds) {
    if (turns.isEmpty()) {
      lostPermit = siblingHolds.getAsBoolean();
    }
    byOutcome.put(entry.getOutcome(), entry.getKey());
    note(entry, entry.getOutcome());
  }

  void inserted(Operation operation) {
    Origin origin = operation.origin;
    if (!turns.containsKey(bypassed)) {
      addedSites.clear();
    }
    addedSites.add(origin.getSite());
    if (origin.getInsertedAt() >= history.lastTurn) {
      insertions.put(operation.caller, origin.getInsertedAt());
    }
  }

  void bypass(RecordedEffect entry) {
    bypassed = turns.containsKey(bypassed) ? bypassed : entry.getKey();
    note(entry, entry.getOrigin().getTurn());
  }

  private void note(RecordedEffect entry, int turn) {
    if (turn > 0 && entry.getOrigin().getSite() != 0) {
      firstPassed = turns.isEmpty() ? entry : firstPassed;
      turns.put(entry.getKey(), turn);
    }
  }

  void delivering(Operation operation) {
    lastDelivered = operation;
  }

  /** A wait beside a new call may belong to a thread that does not depend on the race. */
  void advanced() {
    reached = begunWait;
  }

  void arrivedInTime(String key) {
    if (joiners.isEmpty()) {
      turns.remove(key);
      bypassed = turns.isEmpty() ? "" : bypassed;
    }
  }

  /** Ends the attempt if a passed operation led to this one before, and another has done so now. */
  void began(Operation operation) {
    Scope scope = operation.scope;
    if (!insertions.isEmpty()
        && history
            .find(operation.key)
            .filter(each -> each.getOrigin().getTurn() > 0 && each.getOrigin().getInsertedAt() == 0)
            .isPresent()) {
      insertions.removeAll(Thread.currentThread());
    }
    if (turns.isEmpty() || !scope.isRoot() || !hasJoined(operation)) {
      return;
    }
    Origin origin =
        history
            .find(operation.key)
            .map(RecordedEffect::getOrigin)
            .orElse(Origin.getDefaultInstance());
    int turn = origin.getTurn();
    if (turn > 0 && turn <= firstPassed.getOrigin().getTurn()) {
      return;
    }
    joiners.add(Thread.currentThread());
    suspects.add(operation.key);
    begunWait = WAITS.contains(operation.kind) ? Math.max(begunWait, turn) : begunWait;

    int position = scope.queue().position;
    String cause = byOutcome.getOrDefault(turn - 1, "");
    boolean hasOtherCause =
        (turn <= position || !bypassed.isEmpty())
            && turns.containsKey(cause)
            && !history.reached.contains(cause);
    String winner = hasOtherCause ? cause : turn > position + 1 ? bypassed : "";
    if (turns.containsKey(winner)) {
      String problem =
          "a replay reached '%s' with another outcome in place of the recorded '%s'"
              .formatted(operation.key, winner);
      reject(scope, new FinalFailure(problem + ADVICE));
    }
  }

  /** The next item of a batch also reacts to another thread, but it has a known site. */
  private boolean hasJoined(Operation operation) {
    Thread thread = Thread.currentThread();
    if (thread.equals(operation.scope.main) || joiners.contains(thread)) {
      return true;
    }
    int site = operation.origin.getSite();
    return !lostPermit
        && lastDelivered != null
        && lastDelivered.caller != null
        && !thread.equals(lastDelivered.caller)
        && site != lastDelivered.origin.getSite()
        && site != firstPassed.getOrigin().getSite()
        && !isLikeFirstPassed(operation.key);
  }

  private boolean isLikeFirstPassed(String key) {
    return Keys.withoutDigits(key).equals(Keys.withoutDigits(firstPassed.getKey()));
  }

  void reject(Scope scope, FinalFailure failure) {
    // These markers keep the insertions from coming first again.
    insertions.values().stream()
        .distinct()
        .forEach(at -> new VersionMarkers(scope.live).record(Keys.LOSER + at, 0));
    insertions.clear();
    scope.live.replayIfAllowed(scope, failure.getMessage());
    throw scope.live.fail(failure, scope);
  }

  /** Ends the attempt if this new effect or child may replace a recorded one. */
  void check(Operation call) {
    if (turns.isEmpty()) {
      return;
    }
    Operation outer = call.scope.live.root.outermost(call);
    if (suspects.contains(outer.key) && history.find(outer.key).isEmpty()) {
      rival(outer.origin).ifPresent(each -> reject(call.scope, replaced(each, outer)));
    }
  }

  static FinalFailure replaced(RecordedEffect recorded, Operation effect) {
    return new FinalFailure(
        "a replay began '%s' in place of the recorded '%s'".formatted(effect.key, recorded.getKey())
            + ADVICE);
  }

  private Optional<RecordedEffect> rival(Origin call) {
    int first = Collections.min(turns.values());
    if (first > call.getTurn()
        || (turns.containsKey(bypassed) && addedSites.contains(call.getSite()))) {
      return Optional.empty();
    }
    Optional<RecordedEffect> rival =
        history.begunIn("").stream()
            .filter(history::hasActed)
            .filter(
                each ->
                    each.getOrigin().getSite() == 0
                        || (call.getSite() != 0 && !isLikeFirstPassed(each.getKey())))
            .filter(each -> each.getOrigin().getTurn() > first)
            .filter(each -> each.getOutcome() == 0 || each.getOutcome() >= reached)
            .filter(each -> !history.reached.contains(each.getKey()))
            .findFirst();
    if (rival.isEmpty()) {
      turns.clear();
      joiners.clear();
      suspects.clear();
      bypassed = "";
    }
    return rival;
  }
}
