package io.caxton.client.agent.effect;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.v1.RecordedEffect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Notices that an operation at the end of a thread has let another thread finish first. Nothing
 * recorded follows such an addition in its thread, so a replay cannot know that the other threads
 * should wait for it. That shows only when the code joins the threads.
 */
final class BranchEnds {
  /**
   * Followed by the outcome number of an addition that comes first in its turn, and by that turn.
   */
  private static final String FIRST = "caxton-first-";

  private static final Pattern MARKER = Pattern.compile(FIRST + "(\\d{1,9})-(\\d{1,9})");

  /** A loop that polls another thread would otherwise grow in every replay. */
  private static final int FIRSTS_PER_TURN_MAX = 3;

  /** Code that begins an operation later than this may have waited for a plain timeout. */
  private static final int PROMPT_MILLIS = 250;

  private final Invocation live;
  private final History history;
  private final List<RecordedEffect> old = new ArrayList<>();

  /** The turns of the entries that the code has yet to begin. */
  private final Multiset<Integer> missing = HashMultiset.create();

  private final Set<Integer> promptTurns = new HashSet<>();
  private final int lastTurn;

  /** The turn that an addition would now prolong, or 0 if the code has kept to its history. */
  private int turn;

  /** The open additions, before and after another outcome has passed them. */
  private final Set<Operation> open = new LinkedHashSet<>();

  private final Map<Operation, Integer> overtaken = new HashMap<>();

  /** The overtaken additions in whose turn an entry was missing. */
  private final Set<Operation> due = new LinkedHashSet<>();

  /** The waits among the other overtaken additions. */
  private final Set<Operation> waits = new LinkedHashSet<>();

  /** The markers for the overtaken additions that have ended, before and after a join. */
  private final List<String> late = new ArrayList<>();

  private final List<String> joined = new ArrayList<>();
  private final Set<Integer> firsts = new HashSet<>();
  private final Multiset<Integer> firstTurns = HashMultiset.create();
  private final Set<String> unreached = new HashSet<>();

  /** The thread that has observed the last outcome. */
  private Thread observer;

  private boolean isLate;

  /** The threads that have gone on in another order. */
  private final Set<Thread> joiners = new HashSet<>();

  private final Set<Integer> sites = new HashSet<>();
  private int changedTurn = Integer.MAX_VALUE;

  BranchEnds(Scope scope) {
    live = scope.live;
    history = live.history;
    if (scope.isRoot()) {
      history.begunIn("").stream().filter(BranchEnds::isReplayed).forEach(old::add);
      history.entries.keySet().forEach(this::learnMarker);
    }
    for (RecordedEffect each : old) {
      unreached.add(each.getKey());
      missing.add(each.getOrigin().getTurn());
      if (each.getOrigin().getLagMillis() <= PROMPT_MILLIS) {
        promptTurns.add(each.getOrigin().getTurn());
      }
    }
    lastTurn = old.isEmpty() ? 0 : old.getLast().getOrigin().getTurn();
  }

  private static boolean isOld(RecordedEffect entry) {
    return entry.getOrigin().getTurn() > 0 && entry.getOrigin().getInsertedAt() == 0;
  }

  /** Whether the old code has begun it, and every replay of that code would. */
  private static boolean isReplayed(RecordedEffect entry) {
    return isOld(entry) && entry.getOrigin().getOwner() == 0 && !entry.getKey().contains("caxton-");
  }

  private void learnMarker(String key) {
    Matcher marker = MARKER.matcher(key);
    if (marker.matches()) {
      firsts.add(Integer.valueOf(marker.group(1)));
      firstTurns.add(Integer.valueOf(marker.group(2)));
    }
  }

  boolean comesFirst(int outcome) {
    return firsts.contains(outcome);
  }

  void delivered(Operation operation, int position) {
    if (lastTurn == 0) {
      return;
    }
    Integer lateTurn = overtaken.remove(operation);
    due.remove(operation);
    waits.remove(operation);
    int insertedAt = operation.origin.getInsertedAt();
    // Otherwise an earlier pass has acted on this order, or it agrees with the whole history.
    isLate = lateTurn != null && insertedAt >= lastTurn && !unreached.isEmpty();
    int prolonged = lateTurn != null ? lateTurn : open.remove(operation) ? turn : 0;
    boolean hasRoom = firstTurns.count(prolonged) < FIRSTS_PER_TURN_MAX;
    if (isLate && hasRoom && !comesFirst(operation.number)) {
      late.add(FIRST + operation.number + "-" + prolonged);
    }
    passOpen(prolonged);
    boolean isOld = operation.number == position && insertedAt == 0;
    turn = prolonged == 0 && isOld && position < lastTurn ? position + 1 : prolonged;
    observer =
        operation.waiters.stream().map(each -> each.thread).findFirst().orElse(operation.starter);
  }

  /** Starts the replay again if the calling thread has joined others in another order. */
  void restoreOrder(Operation operation) {
    boolean joins = joins(operation);
    if (isLate && joins && skipped(false).isEmpty()) {
      noteChange(turn);
      joined.addAll(late);
      late.clear();
    }
    if (joined.isEmpty()) {
      return;
    }
    // While the code keeps to its history, one replay can serve all rounds of a loop.
    int next = operation.scope.queue().position + 1;
    boolean mayDefer =
        oldTurn(operation)
            .map(recorded -> recorded < lastTurn && (recorded == next || !joins))
            .orElse(turn > 0 && !joins && !operation.starter.equals(live.root.main));
    if (!mayDefer) {
      joined.forEach(key -> new VersionMarkers(live).record(key, 0));
      joined.clear();
      live.replayRequested = true;
      String problem = "new code has changed the order in which threads end";
      throw live.fail(RetryAfter.release(Duration.ofMillis(1), problem), operation.scope);
    }
  }

  private Optional<Integer> oldTurn(Operation operation) {
    return history.find(operation.key).filter(BranchEnds::isOld).map(e -> e.getOrigin().getTurn());
  }

  /** Ends the attempt if the code has reached a recorded operation without an addition. */
  void began(Operation operation) {
    if (lastTurn == 0) {
      return;
    }
    restoreOrder(operation);
    Optional<Integer> recordedTurn = oldTurn(operation);
    boolean isOwn = operation.starter.equals(live.root.main);
    if (joins(operation)) {
      boolean isSlow = recordedTurn.isEmpty() && operation.origin.getLagMillis() > PROMPT_MILLIS;
      if (isSlow && promptTurns.contains(turn)) {
        passOpen(0); // A plain timeout has overtaken them.
      }
      Optional<Operation> addition = skipped(recordedTurn.isEmpty());
      Optional<Integer> skippedTurn = addition.map(overtaken::get);
      skippedTurn.ifPresent(this::noteChange);
      if (addition.isPresent() && skippedTurn.equals(recordedTurn)) {
        reject(
            operation,
            "reached '%s' with a winner in place of the recorded one, which was waiting for '%s'"
                .formatted(operation.key, addition.get().key));
      } else if (isOwn && addition.isEmpty() && recordedTurn.isPresent()) {
        clear();
      }
    }
    sites.add(operation.origin.getSite());
    if (recordedTurn.isPresent()) {
      missing.remove(recordedTurn.get());
      unreached.remove(operation.key);
      turn = 0;
      open.clear();
    } else if (turn > 0 && !isOwn && operation.starter.equals(observer)) {
      if (isLate) {
        overtake(operation);
      } else {
        open.add(operation);
      }
    }
  }

  /** Ends the attempt if this new effect or child may replace a recorded one. */
  void check(Operation call) {
    if (joiners.isEmpty()) {
      return;
    }
    Operation outer = live.root.outermost(call);
    if (!joiners.contains(outer.starter) || history.find(outer.key).isPresent()) {
      return;
    }
    old.removeIf(each -> history.reached.contains(each.getKey()));
    for (RecordedEffect each : old) {
      // A thread's call may only be waiting for the addition.
      boolean isLike =
          outer.starter.equals(live.root.main)
              ? each.getOrigin().getSite() == 0
              : SubstitutionGuard.areAlternatives(each.getKey(), outer.key);
      if (isLike && each.getOrigin().getTurn() >= changedTurn && history.hasActed(each)) {
        reject(
            call, "began '%s' in place of the recorded '%s'".formatted(outer.key, each.getKey()));
      }
    }
  }

  private void reject(Operation operation, String problem) {
    String message =
        "a replay "
            + problem
            + ", because new code has added an operation that let another thread"
            + " finish first. Put that change behind run.version, and resume the run";
    live.replayIfAllowed(operation.scope, message);
    throw live.fail(new FinalFailure(message), operation.scope);
  }

  /** A pool's next job also follows another thread, but it has a known site. */
  private boolean joins(Operation operation) {
    Thread thread = operation.starter;
    if (observer == null || observer.equals(thread) || observer.equals(live.root.main)) {
      return joiners.contains(observer);
    }
    int site = operation.origin.getSite();
    return thread.equals(live.root.main)
        || live.substitutions.parents.contains(thread)
        || (site != 0 && !sites.contains(site));
  }

  private void passOpen(int next) {
    if (next != turn) {
      open.forEach(this::overtake);
      open.clear();
      turn = next;
    }
  }

  private void overtake(Operation addition) {
    overtaken.put(addition, turn);
    // A step without an entry may be an old loser, but a wait would have left an entry.
    if (missing.contains(turn)) {
      due.add(addition);
    } else if (!addition.isLocal() && addition.origin.getInsertedAt() > 0) {
      waits.add(addition);
    }
  }

  /** Returns an operation that is certainly new, and for which the code has not waited. */
  private Optional<Operation> skipped(boolean countsWaits) {
    return Stream.concat(
            due.stream().filter(each -> missing.contains(overtaken.get(each))),
            countsWaits ? waits.stream() : Stream.empty())
        .filter(each -> overtaken.get(each) != turn)
        .findFirst();
  }

  private void noteChange(int since) {
    joiners.add(Thread.currentThread());
    changedTurn = Math.min(changedTurn, since);
  }

  private void clear() {
    overtaken.clear();
    Stream.of(due, waits, late, joiners).forEach(Collection::clear);
    changedTurn = Integer.MAX_VALUE;
  }
}
