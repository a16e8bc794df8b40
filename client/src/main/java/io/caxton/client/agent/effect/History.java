package io.caxton.client.agent.effect;

import static io.caxton.v1.EffectState.EFFECT_STATE_DONE;
import static io.caxton.v1.EffectState.EFFECT_STATE_FAILED;

import io.caxton.v1.EntryKind;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The entries of a run that one invocation of its handler knows. */
final class History {
  private static final int ENTRY_BYTES = 512;

  /** An estimate of the memory that the entries take. */
  long bytes;

  /** May be read without the lock. */
  final Map<String, RecordedEffect> entries = new ConcurrentHashMap<>();

  /** The questions and groups of the byte-level API. This does not change after loading. */
  final Map<String, List<RecordedEffect>> derived = new HashMap<>();

  /** By scope, the code's outcomes whose turn has been cleared. */
  final Map<String, List<RecordedEffect>> repaired = new HashMap<>();

  final Set<String> reached = new HashSet<>();

  /** The effects that may have acted in an earlier pass, with no record of how far they got. */
  final Set<String> inDoubt = ConcurrentHashMap.newKeySet();

  volatile String runId;

  /** All outcomes up to this number are known. */
  int seen;

  /** The latest turn of an earlier pass, apart from insertions. */
  int lastTurn;

  /** The latest outcome that another thread than the handler's observed in an earlier pass. */
  int lastThreadOutcome;

  long latestWallMillis;

  /** The last turn that was recorded before new code added a version marker. */
  int changedAt;

  private final Map<String, List<String>> pauses = new HashMap<>();
  private final Set<String> losers = new HashSet<>();
  private final Set<Integer> ahead = new HashSet<>();
  private final Map<String, List<String>> byScope = new HashMap<>();
  private final List<RecordedEffect> withoutTurn = new ArrayList<>();

  /** Outcomes from below feature level 12 have no number, and get negative ones. */
  private final Map<String, Integer> ranks = new HashMap<>();

  History(String runId) {
    this.runId = runId;
  }

  static boolean isDone(RecordedEffect entry) {
    return entry.getState() == EFFECT_STATE_DONE;
  }

  static boolean isSettled(RecordedEffect entry) {
    return isDone(entry) || entry.getState() == EFFECT_STATE_FAILED;
  }

  static boolean isPassedMarker(RecordedEffect entry) {
    return entry.getOrigin().getInsertedAt() > 0
        && entry.getOrigin().getScopeLength() == entry.getKey().length();
  }

  void load(GetRunResponse run) {
    completeThrough(run.getRun().getOutcomes());
    run.getEntriesList().stream()
        .map(RecordedEffect::getKey)
        .filter(key -> key.startsWith(Keys.LOSER))
        .forEach(losers::add);
    for (RecordedEffect entry : run.getEntriesList()) {
      if (entry.getKind() == EntryKind.ENTRY_KIND_BUFFERED_SIGNAL) {
        continue;
      }
      String key = entry.getKey();
      if (entry.getDerived()) {
        derived.computeIfAbsent(key, unused -> new ArrayList<>()).add(entry);
      } else {
        learn(entry);
      }
      if (entry.getOrigin().getRepaired() && entry.getOutcome() > 0 && !key.contains("caxton-")) {
        repaired
            .computeIfAbsent(
                key.substring(0, entry.getOrigin().getScopeLength()), unused -> new ArrayList<>())
            .add(entry);
      }
      if (entry.getOrigin().getInsertedAt() == 0) {
        lastTurn = Math.max(lastTurn, entry.getOrigin().getTurn());
      }
      if (entry.getOrigin().getSite() != 0) {
        lastThreadOutcome = Math.max(lastThreadOutcome, entry.getOutcome());
      }
      if (isPassedMarker(entry)) {
        changedAt = Math.max(changedAt, entry.getOrigin().getInsertedAt());
      }
      int retry = key.lastIndexOf(Keys.RETRY);
      if (retry >= 0) {
        pauses
            .computeIfAbsent(key.substring(0, retry), unused -> new ArrayList<>())
            .add(key.substring(retry + Keys.RETRY.length()));
      } else if (!entry.hasOrigin() && !isBookkeeping(entry)) {
        withoutTurn.add(entry);
      }
    }
    withoutTurn.stream()
        .filter(History::isSettled)
        .sorted(Comparator.comparingLong(RecordedEffect::getEndedPosition))
        .forEach(this::number);
    entries.values().stream().filter(this::isInUnfinishedStep).forEach(withoutTurn::add);
    run.getEntriesList().stream()
        .filter(entry -> entry.getOrigin().getRepaired() && mayHavePaid(entry))
        .forEach(withoutTurn::add);
    inDoubt.addAll(LostTries.inDoubt(run.getEntriesList()));
  }

  /** If a resume has cleared its turn, a new marker must not lead around it. */
  private boolean mayHavePaid(RecordedEffect entry) {
    return entry.getKind() == EntryKind.ENTRY_KIND_CHILD
        || (entry.getKind() == EntryKind.ENTRY_KIND_EFFECT
            && entry.getState() != EFFECT_STATE_FAILED)
        || begunIn(entry.getKey() + '/').stream().anyMatch(this::mayHavePaid);
  }

  /** The handler never reaches such an entry, so it does not show how far a pass got. */
  private static boolean isBookkeeping(RecordedEffect entry) {
    String key = entry.getKey();
    return key.startsWith(Keys.TIMER) || (entry.getDerived() && Keys.isHold(key));
  }

  /** A step has no entry, and so no turn, until it ends. */
  private boolean isInUnfinishedStep(RecordedEffect entry) {
    int length = entry.getOrigin().getScopeLength();
    return length > 0
        && entry.getKind() != EntryKind.ENTRY_KIND_VALUE
        && !entries.containsKey(entry.getKey().substring(0, length - 1));
  }

  private static int size(RecordedEffect entry) {
    return entry == null ? 0 : ENTRY_BYTES + entry.getResult().size();
  }

  void learn(RecordedEffect entry) {
    // A sleep or join that began beside a loser keeps its place.
    if (!losers.isEmpty()
        && entry.getKind() != EntryKind.ENTRY_KIND_SLEEP
        && entry.getKind() != EntryKind.ENTRY_KIND_ALL
        && losers.contains(Keys.LOSER + entry.getOrigin().getInsertedAt())) {
      entry =
          entry.toBuilder()
              .setOrigin(
                  entry.getOrigin().toBuilder().clearTurn().clearInsertedAt().setRepaired(true))
              .build();
    }
    String key = entry.getKey();
    RecordedEffect before = entries.put(key, entry);
    bytes += size(entry) - size(before);
    if (before == null && entry.getOrigin().getTurn() > 0) {
      byScope
          .computeIfAbsent(
              key.substring(0, entry.getOrigin().getScopeLength()), unused -> new ArrayList<>())
          .add(key);
    }
    latestWallMillis =
        Math.max(
            latestWallMillis, Math.max(entry.getBegunWallMillis(), entry.getEndedWallMillis()));
    if (entry.getOutcome() > seen) {
      ahead.add(entry.getOutcome());
      completeThrough(seen);
    }
  }

  void completeThrough(int outcome) {
    seen = Math.max(seen, outcome);
    while (ahead.remove(seen + 1)) {
      seen++;
    }
  }

  Optional<RecordedEffect> find(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  Optional<RecordedEffect> settled(String key) {
    return find(key).filter(History::isSettled);
  }

  int number(RecordedEffect entry) {
    return entry.getOutcome() > 0
        ? entry.getOutcome()
        : ranks.computeIfAbsent(entry.getKey(), unused -> Integer.MIN_VALUE + ranks.size());
  }

  /** The names of the durable pauses that earlier invocations made in this operation. */
  List<String> pauses(String key) {
    return pauses.getOrDefault(key, List.of());
  }

  /** The last try that was followed by a durable pause, or 0. */
  int pausedTry(String key) {
    int last = 0;
    for (String name : pauses(key)) {
      last = name.matches("[0-9]{1,9}") ? Integer.parseInt(name) : last;
    }
    return last;
  }

  /** Returns the entries that earlier passes of a scope began, in the order of their turns. */
  List<RecordedEffect> begunIn(String prefix) {
    return byScope.getOrDefault(prefix, List.of()).stream()
        .map(entries::get)
        .sorted(
            Comparator.comparing(
                RecordedEffect::getOrigin,
                Comparator.comparingInt(Origin::getTurn)
                    .thenComparing(origin -> origin.getInsertedAt() == 0)))
        .toList();
  }

  boolean mayRepeatOldCall(String prefix) {
    return Keys.outer(prefix, 0).anyMatch(inDoubt::contains);
  }

  /** The replay no longer waits for it, but it may still follow a new marker. */
  void noteSkipped(RecordedEffect entry) {
    // A step's next try may omit a value, and a fork may take another path.
    boolean isOptional =
        (entry.getOrigin().getScopeLength() > 0 && entry.getKind() == EntryKind.ENTRY_KIND_VALUE)
            || (entry.getReused() && !mayHavePaid(entry));
    if (!isOptional && !entry.getKey().contains("caxton-")) {
      withoutTurn.add(entry);
    }
  }

  /** Whether the entries without a turn show that an earlier pass got further. */
  boolean hasUnreached(String prefix) {
    return withoutTurn.stream()
        .anyMatch(
            entry ->
                entry.getKey().startsWith(prefix)
                    && !reached.contains(entry.getKey())
                    && !isNested(entry, prefix));
  }

  /** A replay skips whatever was recorded inside a step, an effect or a group. */
  private boolean isNested(RecordedEffect entry, String prefix) {
    return Keys.outer(entry.getKey(), prefix.length())
        .filter(reached::contains)
        .anyMatch(
            outer ->
                settled(outer)
                    .filter(ended -> ended.getEndedPosition() != 0 && !entry.hasOrigin())
                    .map(ended -> entry.getBegunPosition() <= ended.getEndedPosition())
                    .orElse(true));
  }

  /** Whether the entry is an effect or child, or contains one. */
  boolean hasActed(RecordedEffect entry) {
    return SubstitutionGuard.acts(entry)
        || begunIn(entry.getKey() + '/').stream().anyMatch(this::hasActed);
  }
}
