package io.caxton.client.agent.effect;

import io.caxton.client.CaxtonException;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The entries of a run that one handler invocation knows. They are read once, on first use. */
final class HistoryCache {
  private static final int KEYS_MAX = 1_000;

  private final RunLog log;
  private final Map<String, RecordedEffect> entries = new ConcurrentHashMap<>();
  private final Map<String, List<RecordedEffect>> derived = new ConcurrentHashMap<>();
  private final Set<String> reached = ConcurrentHashMap.newKeySet();
  private final ReentrantLock loading = new ReentrantLock();
  private volatile boolean loaded;
  private volatile String runId;

  HistoryCache(RunLog log, String runId) {
    this.log = log;
    this.runId = runId;
    loaded = runId.isEmpty();
  }

  static boolean isSettled(RecordedEffect entry) {
    return isDone(entry) || entry.getState() == EffectState.EFFECT_STATE_FAILED;
  }

  static boolean isDone(RecordedEffect entry) {
    return entry.getState() == EffectState.EFFECT_STATE_DONE;
  }

  String runId() {
    return runId;
  }

  void learnRunId(String id) {
    if (!id.isEmpty()) {
      runId = id;
    }
  }

  void reach(String key, EntryKind kind) {
    load();
    reached.add(key);
    log.reached(key, kind);
  }

  private void load() {
    loading.lock();
    try {
      if (!loaded) {
        log.entries(runId, List.of()).forEach(this::put);
        loaded = true;
      }
    } catch (CaxtonException rejected) {
      if (rejected.reason() != ErrorReason.UNSUPPORTED) {
        throw rejected;
      }
      // During an upgrade, each write reports what was recorded under its key.
      loaded = true;
    } finally {
      loading.unlock();
    }
  }

  Optional<RecordedEffect> find(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  Optional<RecordedEffect> settled(String key) {
    return find(key).filter(HistoryCache::isSettled);
  }

  RecordedEffect put(RecordedEffect entry) {
    if (!entry.getDerived()) {
      entries.put(entry.getKey(), entry);
    } else if (entry.getKind() != EntryKind.ENTRY_KIND_BUFFERED_SIGNAL) {
      derived.computeIfAbsent(entry.getKey(), key -> new ArrayList<>()).add(entry);
    }
    return entry;
  }

  /** Keeps the entry from a write's response, and reads it if the response omits its outcome. */
  RecordedEffect accept(RecordedEffect entry) {
    return entry.getTruncated() && isSettled(entry) ? read(entry.getKey()) : put(entry);
  }

  RecordedEffect read(String key) {
    return put(log.entries(runId, List.of(key)).getFirst());
  }

  void readUnsettled(List<String> keys) {
    List<String> stale = keys.stream().filter(key -> settled(key).isEmpty()).toList();
    for (int from = 0; from < stale.size(); from += KEYS_MAX) {
      log.entries(runId, stale.subList(from, Math.min(stale.size(), from + KEYS_MAX)))
          .forEach(this::put);
    }
  }

  /** The closed question of {@code Run.ask}, provided that it permits the same call. */
  Optional<Question> answer(String key, NewQuestion asked) {
    return derived(key, EntryKind.ENTRY_KIND_QUESTION)
        .filter(HistoryCache::isDone)
        .map(RecordedEffect::getQuestion)
        .filter(question -> hasSameTerms(question.getAsked(), asked))
        .findFirst();
  }

  /** If this is false, the cluster decides whether the recorded answer still holds. */
  static boolean hasSameTerms(NewQuestion recorded, NewQuestion asked) {
    return asked.getApproversCount() == 0
        ? recorded.getPermits().equals(asked.getPermits())
        : recorded.equals(asked);
  }

  /** The outcomes of {@code Run.delegate}, if its group is decided. */
  Optional<List<TaskOutcome>> outcomes(String key) {
    return derived(key, EntryKind.ENTRY_KIND_GROUP)
        .filter(HistoryCache::isSettled)
        .findFirst()
        .map(
            group ->
                Stream.iterate(0, i -> i + 1)
                    .map(i -> derived(key + '/' + i, EntryKind.ENTRY_KIND_CHILD).findFirst())
                    .takeWhile(Optional::isPresent)
                    .map(child -> outcome(child.get()))
                    .toList());
  }

  private static TaskOutcome outcome(RecordedEffect child) {
    TaskState state =
        switch (child.getState()) {
          case EFFECT_STATE_DONE -> TaskState.TASK_STATE_COMPLETED;
          case EFFECT_STATE_FAILED ->
              child.getCancelled() ? TaskState.TASK_STATE_CANCELLED : TaskState.TASK_STATE_DEAD;
          default -> TaskState.TASK_STATE_UNSPECIFIED;
        };
    return TaskOutcome.newBuilder()
        .setTaskId(child.getChildId())
        .setState(state)
        .setResult(child.getResult())
        .setFailure(child.getCancelled() ? "" : child.getFailure())
        .build();
  }

  private Stream<RecordedEffect> derived(String key, EntryKind kind) {
    return derived.getOrDefault(key, List.of()).stream().filter(entry -> entry.getKind() == kind);
  }

  /** Whether an earlier invocation got further than this one has. */
  boolean hasUnreachedEntries() {
    load();
    return Stream.concat(entries.values().stream(), derived.values().stream().flatMap(List::stream))
        .anyMatch(entry -> !reached.contains(entry.getKey()) && !isNestedInReached(entry));
  }

  /** A replay skips whatever was recorded inside a step, an effect or a group. */
  private boolean isNestedInReached(RecordedEffect entry) {
    String key = entry.getKey();
    return IntStream.range(0, key.length())
        .filter(i -> key.charAt(i) == '/')
        .mapToObj(i -> key.substring(0, i))
        .filter(reached::contains)
        .anyMatch(
            outer ->
                settled(outer)
                    .map(ended -> entry.getBegunPosition() <= ended.getEndedPosition())
                    .orElse(true));
  }
}
