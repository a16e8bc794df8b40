package io.caxton.testkit;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.effect.RunLog;
import io.caxton.client.store.References;
import io.caxton.testkit.ReplayReport.Difference;
import io.caxton.testkit.ReplayReport.Kind;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.RunSummary;
import io.caxton.v1.TaskOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Serves one call of a handler from recorded entries, and stops it where they have no answer. */
final class ReplayLog implements RunLog {
  /** Ends the handler at a key. */
  static final class Stop extends RuntimeException {
    private static final long serialVersionUID = 1;

    enum Reason {
      UNRECORDED,
      UNSETTLED,
      CHANGED_KIND
    }

    final Reason reason;
    final String key;

    Stop(Reason reason, String key) {
      super("the replay ends at '" + key + "'", null, false, false);
      this.reason = reason;
      this.key = key;
    }
  }

  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Object identity;
  private final boolean changed;
  private final Thread main;
  private final BooleanSupplier hasUnreached;
  private long reachedNanos;
  private final List<RecordedEffect> entries;
  private final Map<String, RecordedEffect> byKey = new HashMap<>();
  private final Map<String, Thread> callers = new HashMap<>();

  // Read after the handler has ended.
  final SequencedMap<String, EntryKind> reached = new LinkedHashMap<>();
  final List<Difference> differences = new ArrayList<>();
  final Map<String, RunItem> writes = new HashMap<>();

  /** The new version markers that the engine has found among concurrent branches. */
  final Map<String, RecordedEffect> passedMarkers = new HashMap<>();

  /** The steps and effects that would have run on their own threads. */
  final Set<String> concurrent = new HashSet<>();

  Optional<Stop> stop = Optional.empty();

  /** With {@code changed} code, the replay does not wait for operations that may be gone. */
  ReplayLog(
      Object identity,
      List<RecordedEffect> entries,
      boolean changed,
      Thread main,
      BooleanSupplier hasUnreached) {
    this.identity = identity;
    this.changed = changed;
    this.main = main;
    this.hasUnreached = hasUnreached;
    this.entries =
        changed
            ? entries.stream().map(entry -> entry.toBuilder().clearOrigin().build()).toList()
            : entries;
    entries.forEach(
        entry ->
            byKey.merge(entry.getKey(), entry, (first, next) -> first.getDerived() ? next : first));
  }

  static String name(EntryKind kind) {
    return kind.name().replace("ENTRY_KIND_", "");
  }

  @Override
  public synchronized void reached(String key, EntryKind kind) {
    if (stop.isPresent()) {
      throw stop.get();
    }
    reached.put(key, kind);
    reachedNanos = System.nanoTime();
    callers.put(key, Thread.currentThread());
    RecordedEffect entry = byKey.get(key);
    if (entry != null && entry.getKind() != kind) {
      differences.add(
          new Difference(
              Kind.CHANGED_KIND,
              key,
              "recorded as %s, but now used as %s".formatted(name(entry.getKind()), name(kind))));
      throw stopAt(Stop.Reason.CHANGED_KIND, key);
    }
    // Deciding here keeps the order of keys independent of the threads that steps run on.
    if (entry == null && kind != EntryKind.ENTRY_KIND_VALUE && !mayHaveLost(key)) {
      stop = Optional.of(new Stop(Stop.Reason.UNRECORDED, key));
    }
  }

  /** A thread's step leaves no entry if it loses a race. */
  private boolean mayHaveLost(String key) {
    return !changed
        && !byKey.containsKey(key)
        && reached.get(key) == EntryKind.ENTRY_KIND_STEP
        && !main.equals(callers.get(key));
  }

  @Override
  public synchronized Callable<ByteString> stepCode(String key, Callable<ByteString> body) {
    if (!mayHaveLost(key) || !Thread.currentThread().equals(callers.get(key))) {
      return RunLog.super.stepCode(key, body);
    }
    // If the handler does not go on without the step, it is new, and its record ends the replay.
    return () -> {
      awaitSiblings(() -> true);
      return ByteString.EMPTY;
    };
  }

  @Override
  public synchronized void beforeCall(String key) {
    if (!Thread.currentThread().equals(callers.get(key))) {
      concurrent.add(key);
    } else if (!main.equals(Thread.currentThread())) {
      try {
        awaitSiblings(hasUnreached);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    throw stopAt(key);
  }

  /** An unfinished call kept its thread in the recorded run too, while the others went on. */
  private synchronized void awaitSiblings(BooleanSupplier mayFollow) throws InterruptedException {
    while (stop.isEmpty()
        && System.nanoTime() - reachedNanos < QUIET_NANOS
        && mayFollow.getAsBoolean()) {
      wait(50);
    }
  }

  @Override
  public synchronized RunResult record(RunItem item) {
    if (isVersionMarker(item) && item.getOrigin().getScopeLength() == item.getKey().length()) {
      passedMarkers.put(
          item.getKey(),
          RecordedEffect.newBuilder()
              .setKey(item.getKey())
              .setKind(EntryKind.ENTRY_KIND_VALUE)
              .setState(EffectState.EFFECT_STATE_DONE)
              .setResult(item.getStep().getResult())
              .setOrigin(item.getOrigin())
              .build());
    }
    if (item.hasPart() || item.hasSpending() || isVersionMarker(item)) {
      return result(RecordedEffect.newBuilder().setState(EffectState.EFFECT_STATE_DONE).build());
    }
    if (item.getAwaits().hasSuspend()) {
      throw stopAt(item.getAwaits().getKeys(0));
    }
    if (item.getKey().isEmpty()) {
      return RunResult.getDefaultInstance();
    }
    writes.put(item.getKey(), item);
    RecordedEffect entry = byKey.get(item.getKey());
    if (entry != null && item.getCancel()) {
      return result(
          entry.toBuilder().setState(EffectState.EFFECT_STATE_FAILED).setCancelled(true).build());
    }
    if (entry != null && (item.hasQuestion() || item.hasAsk())) {
      comparePermits(entry, item.hasAsk() ? item.getAsk() : item.getQuestion());
      if (entry.getState() == EffectState.EFFECT_STATE_DONE || !item.hasAsk()) {
        return result(entry);
      }
    }
    throw stopAt(item.getKey());
  }

  /** Of the recorded values, only a version is a small number. Adding one is always safe. */
  private static boolean isVersionMarker(RunItem item) {
    return item.getStep().getValue()
        && item.getStep().getResult().toStringUtf8().matches("[0-9]{1,8}");
  }

  private void comparePermits(RecordedEffect entry, NewQuestion question) {
    String recorded = entry.getQuestion().getAsked().getPermits();
    if (!recorded.equals(question.getPermits())) {
      differences.add(
          new Difference(
              Kind.CHANGED_APPROVAL,
              entry.getKey(),
              "the run would ask again, because the call was %s and is now %s"
                  .formatted(recorded, question.getPermits())));
    }
  }

  private static RunResult result(RecordedEffect entry) {
    return RunResult.newBuilder().setEffect(entry).setChildId(entry.getKey()).build();
  }

  private Stop stopAt(String key) {

    return stopAt(byKey.containsKey(key) ? Stop.Reason.UNSETTLED : Stop.Reason.UNRECORDED, key);
  }

  private Stop stopAt(Stop.Reason reason, String key) {
    stop = stop.or(() -> Optional.of(new Stop(reason, key)));
    return stop.get();
  }

  @Override
  public GetRunResponse entries(String runId, List<String> keys) {
    return GetRunResponse.newBuilder()
        .setRun(
            RunSummary.newBuilder()
                .setOutcomes(entries.stream().mapToInt(RecordedEffect::getOutcome).max().orElse(0)))
        .addAllEntries(keys.isEmpty() ? entries : keys.stream().map(byKey::get).toList())
        .build();
  }

  /** The id is the entry's key; see {@link #result}. */
  @Override
  public Question question(String id) {
    return byKey.get(id).getQuestion();
  }

  @Override
  public List<TaskOutcome> outcomes(String groupId) {
    throw new IllegalStateException("a replay reads groups from the history");
  }

  @Override
  public Object identity() {
    return identity;
  }

  @Override
  public References references() {
    return References.NONE;
  }

  @Override
  public void discard(RunItem holder, String key) {}
}
