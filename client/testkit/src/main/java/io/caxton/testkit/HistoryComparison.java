package io.caxton.testkit;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.agent.effect.Keys;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.life.TaskReport;
import io.caxton.client.durable.WaitCancelled;
import io.caxton.testkit.ReplayLog.Stop;
import io.caxton.testkit.ReplayReport.Difference;
import io.caxton.testkit.ReplayReport.Kind;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunSummary;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the differences between a handler and a history. A handler cannot pass a key that has no
 * outcome, so it is called again with a stand-in for each such key, until it gets no further.
 */
final class HistoryComparison {
  private static final int NEW_KEYS_MAX = 100;
  private static final int SHOWN_BYTES_MAX = 500;
  private static final Pattern RESULT_OF = Pattern.compile("^the recorded result of '([^']*)'");
  private static final Set<EntryKind> ENCLOSING =
      Set.of(EntryKind.ENTRY_KIND_STEP, EntryKind.ENTRY_KIND_EFFECT, EntryKind.ENTRY_KIND_GROUP);

  private final RunSummary run;
  private final Task task;
  private final boolean completed;
  private final List<RecordedEffect> recorded;
  private final TaskHandler handler;
  private final Duration timeout;

  /** A placeholder outcome for each new key. */
  private final Map<String, RecordedEffect> added = new LinkedHashMap<>();

  /**
   * The recorded entry that a new key appears to replace. It is used instead of the placeholder.
   */
  private final Map<String, RecordedEffect> renamed = new HashMap<>();

  /** Concurrent steps that may have no entry because they lost a race or were still running. */
  private final Set<String> unfinished = new HashSet<>();

  private final Map<String, RecordedEffect> passedMarkers = new HashMap<>();

  // The outcome of the latest call of the handler.
  private ReplayLog log;
  private LiveRun latestRun;
  private Optional<ByteString> result;
  private Optional<Throwable> failure;

  HistoryComparison(GetRunResponse history, TaskHandler handler, Duration timeout) {
    run = history.getRun();
    task = run.getTask();
    completed = task.getState() == TaskState.TASK_STATE_COMPLETED;
    recorded =
        history.getEntriesList().stream()
            .filter(entry -> entry.getKind() != EntryKind.ENTRY_KIND_BUFFERED_SIGNAL)
            .toList();
    this.handler = handler;
    this.timeout = timeout;
  }

  ReplayReport report() {
    do {
      replay();
    } while (dropWrongRenames() || addStandIn());

    List<Difference> differences = new ArrayList<>(log.differences);
    added.keySet().forEach(key -> differences.add(describeNew(key)));
    List<String> order = List.copyOf(log.reached.keySet());
    differences.sort(Comparator.comparingInt(difference -> order.indexOf(difference.key())));
    List<String> unreached = unreached().stream().map(RecordedEffect::getKey).distinct().toList();
    boolean reachedEnd =
        result.isPresent()
            || unsettledKey()
                .filter(key -> !completed && !log.concurrent.contains(key))
                .isPresent();
    if (reachedEnd) {
      unreached.forEach(
          key ->
              differences.add(
                  new Difference(Kind.REMOVED, key, "recorded, but the code does not reach it")));
    }
    // After a placeholder, the handler's outcome says nothing about a real run.
    if (added.size() == renamed.size()) {
      failure.flatMap(this::compareFailure).or(this::compareResult).ifPresent(differences::add);
    }
    return new ReplayReport(task.getId(), differences, reachedEnd ? List.of() : unreached);
  }

  /** Starts again when the engine asks for it, as a worker does, but without the backoff. */
  private void replay() {
    Object identity = new Object();
    int markers;
    do {
      markers = passedMarkers.size();
      callHandler(identity);
      passedMarkers.putAll(log.passedMarkers);
    } while (failure.filter(RetryAfter.class::isInstance).isPresent()
        && (latestRun.isReplayRequested() || passedMarkers.size() > markers));
  }

  private void callHandler(Object identity) {
    List<RecordedEffect> entries = new ArrayList<>(recorded);
    entries.addAll(passedMarkers.values());
    added.forEach(
        (key, placeholder) ->
            entries.add(
                renamed.getOrDefault(key, placeholder).toBuilder()
                    .setKey(key)
                    .clearOrigin()
                    .clearOutcome()
                    .build()));
    unfinished.forEach(
        key ->
            entries.add(
                RecordedEffect.newBuilder()
                    .setKey(key)
                    .setKind(EntryKind.ENTRY_KIND_STEP)
                    .setState(EffectState.EFFECT_STATE_FAILED)
                    .setCancelled(true)
                    .build()));
    result = Optional.empty();
    failure = Optional.empty();
    FutureTask<ByteString> call = new FutureTask<>(this::handle);
    Thread main = Thread.ofVirtual().unstarted(call);
    log = new ReplayLog(identity, entries, !added.isEmpty(), main, () -> !unreached().isEmpty());
    main.start();
    try {
      result = Optional.of(call.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException e) {
      failure = Optional.of(e.getCause()).filter(thrown -> !(thrown instanceof Stop));
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "the replayed handler did not end within "
              + timeout.toMillis()
              + " ms. Check for code that blocks outside steps and effects",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while replaying run " + task.getId(), e);
    } finally {
      call.cancel(true);
    }
  }

  private ByteString handle() throws Exception {
    // Without a run id, LiveRun would not read the stand-ins.
    String runId = run.getRunId().isEmpty() ? task.getId() : run.getRunId();
    LiveRun live =
        new LiveRun(
            log,
            RunItem.newBuilder().setTaskId(task.getId()),
            runId,
            () -> false,
            Thread.currentThread());
    latestRun = live;
    return Objects.requireNonNullElse(
        LiveRun.around(() -> handler.handle(new ReplayedTask(task, live)), () -> Optional.of(live)),
        ByteString.EMPTY);
  }

  private boolean dropWrongRenames() {
    return renamed.values().removeIf(old -> log.reached.containsKey(old.getKey()))
        || failure.map(this::keyOf).map(renamed::remove).isPresent();
  }

  private boolean addStandIn() {
    Optional<String> awaited = awaitedUnfinishedStep().filter(key -> isAtRest());
    awaited.ifPresent(unfinished::remove);
    Optional<String> missing = awaited.or(() -> stoppedAt(Stop.Reason.UNRECORDED));
    List<RecordedEffect> ahead = unreached();
    if (missing.isEmpty() || (ahead.isEmpty() && !completed) || added.size() == NEW_KEYS_MAX) {
      return false;
    }
    String key = missing.get();
    EntryKind kind = log.reached.get(key);
    boolean raceAhead =
        ahead.stream().anyMatch(entry -> entry.getKind() == EntryKind.ENTRY_KIND_ANY);
    if (kind == EntryKind.ENTRY_KIND_STEP
        && log.concurrent.contains(key)
        && (raceAhead || !isAtRest())) {
      return unfinished.add(key);
    }
    added.put(key, placeholder(kind, log.writes.getOrDefault(key, RunItem.getDefaultInstance())));
    ahead.stream()
        .filter(entry -> entry.getKind() == kind)
        .findFirst()
        .ifPresent(old -> renamed.put(key, old));
    return true;
  }

  /** A completed or suspended run has recorded every step that it waited for. */
  private boolean isAtRest() {
    return completed
        || (task.getState() == TaskState.TASK_STATE_PENDING && run.getAwaitedCount() > 0);
  }

  private Optional<String> awaitedUnfinishedStep() {
    return failure
        .filter(WaitCancelled.class::isInstance)
        .flatMap(
            thrown ->
                unfinished.stream()
                    .filter(key -> thrown.getMessage().contains("'" + key + "'"))
                    .findFirst());
  }

  private static RecordedEffect placeholder(EntryKind kind, RunItem write) {
    NewQuestion asked = write.hasAsk() ? write.getAsk() : write.getQuestion();
    return RecordedEffect.newBuilder()
        .setKind(kind)
        .setState(EffectState.EFFECT_STATE_DONE)
        .setDerived(write.hasAsk() || write.hasDelegate())
        .setResult(
            write.getStep().getValue()
                ? write.getStep().getResult()
                : ByteString.copyFromUtf8("null"))
        .setQuestion(
            Question.newBuilder()
                .setAsked(asked)
                .setAnswer(asked.getChoicesList().stream().findFirst().orElse("")))
        .build();
  }

  private Optional<String> stoppedAt(Stop.Reason reason) {
    return log.stop.filter(stop -> stop.reason == reason).map(stop -> stop.key);
  }

  private Optional<String> unsettledKey() {
    return stoppedAt(Stop.Reason.UNSETTLED);
  }

  private List<RecordedEffect> unreached() {
    Map<String, EntryKind> reached = new HashMap<>(log.reached);
    renamed.values().forEach(old -> reached.put(old.getKey(), old.getKind()));
    Map<String, Long> ends = new HashMap<>();
    reached.forEach(
        (key, kind) -> {
          if (ENCLOSING.contains(kind)) {
            ends.put(key, Long.MAX_VALUE);
          }
        });
    recorded.stream()
        .filter(entry -> !entry.getDerived() && entry.getState() == EffectState.EFFECT_STATE_DONE)
        .forEach(entry -> ends.replace(entry.getKey(), entry.getEndedPosition()));
    return recorded.stream()
        .filter(entry -> !entry.getKey().startsWith(Keys.TIMER))
        .filter(entry -> !entry.getKey().startsWith(Keys.LOSER))
        // The engine's own records, such as a passed marker, have no place in the order.
        .filter(entry -> entry.getOrigin().getScopeLength() < entry.getKey().length())
        // A replay skips a call together with its threads.
        .filter(entry -> entry.getOrigin().getOwner() == 0)
        .filter(entry -> !reached.containsKey(entry.getKey()) && !isNested(entry, ends))
        .toList();
  }

  /** A replay skips what was recorded inside a step, an effect or a group before that ended. */
  private static boolean isNested(RecordedEffect entry, Map<String, Long> ends) {
    String key = entry.getKey();
    return IntStream.range(0, key.length())
        .anyMatch(
            i ->
                key.charAt(i) == '/'
                    && entry.getBegunPosition() <= ends.getOrDefault(key.substring(0, i), -1L));
  }

  private Difference describeNew(String key) {
    String kind = ReplayLog.name(added.get(key).getKind());
    return renamed.containsKey(key)
        ? new Difference(
            Kind.RENAMED,
            key,
            "appears to replace '%s', so this %s would run again"
                .formatted(renamed.get(key).getKey(), kind))
        : new Difference(
            Kind.ADDED, key, "this " + kind + " is new, but the run has already passed this point");
  }

  private Optional<Difference> compareFailure(Throwable thrown) {
    String message = TaskReport.message(thrown);
    boolean failedAlike =
        task.getFailuresList().stream().anyMatch(attempt -> attempt.getMessage().equals(message));
    if (awaitedUnfinishedStep().isPresent()
        || (!completed && unreached().isEmpty() && (failedAlike || endedWhileWaiting(thrown)))) {
      return Optional.empty();
    }
    if (!isUndecodable(thrown)) {
      // The text of a RetryAfter is only a reason, and may come from the engine.
      String lead =
          thrown instanceof RetryAfter
              ? "the attempt ended with a request to retry: "
              : "the handler threw ";
      return Optional.of(new Difference(Kind.FAILED, "", lead + message));
    }
    String advice =
        log.reached.isEmpty() && task.getPayload().isEmpty()
            ? ". The export has no input; supply it with RunReplay.input"
            : "";
    return Optional.of(
        new Difference(Kind.UNDECODABLE, keyOf(thrown), thrown.getMessage() + advice));
  }

  /** The end of a run cancels its open waits, which the original handler never saw. */
  private boolean endedWhileWaiting(Throwable thrown) {
    return run.getEndedWallMillis() != 0
        && thrown instanceof FinalFailure
        && recorded.stream()
            .anyMatch(
                entry ->
                    entry.getCancelled() && thrown.toString().contains("'" + entry.getKey() + "'"));
  }

  private static boolean isUndecodable(Throwable thrown) {
    return thrown instanceof FinalFailure && thrown.toString().contains(" cannot be decoded: ");
  }

  /** The key that an exception names, or else the last one that the handler reached. */
  private String keyOf(Throwable thrown) {
    return RESULT_OF
        .matcher(String.valueOf(thrown.getMessage()))
        .results()
        .map(match -> match.group(1))
        .findFirst()
        .orElseGet(() -> log.reached.isEmpty() ? "" : log.reached.lastEntry().getKey());
  }

  private Optional<Difference> compareResult() {
    if (!completed) {
      return Optional.empty();
    }
    return result
        .filter(now -> !now.equals(task.getResult()))
        .map(
            now ->
                new Difference(
                    Kind.DIFFERENT_RESULT,
                    "",
                    "the run returned "
                        + shown(task.getResult())
                        + ", but the code returns "
                        + shown(now)))
        .or(
            () ->
                unsettledKey()
                    .map(
                        key ->
                            new Difference(
                                Kind.RETRIED,
                                key,
                                "it had no result, and the code would try it again")));
  }

  private static String shown(ByteString bytes) {
    return bytes.size() <= SHOWN_BYTES_MAX
        ? bytes.toStringUtf8()
        : bytes.substring(0, SHOWN_BYTES_MAX).toStringUtf8() + "...";
  }
}
