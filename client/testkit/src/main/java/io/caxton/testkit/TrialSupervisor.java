package io.caxton.testkit;

import static io.caxton.v1.EffectState.EFFECT_STATE_WAITING;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.Tasks;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Takes the run of a trial to its end: it skips time, and settles effects that wait for a person.
 */
final class TrialSupervisor {
  private static final Duration LOOK = Duration.ofMillis(20);
  private static final long GUESS_MILLIS_MIN = 250;
  private static final long GUESS_MILLIS_MAX = Duration.ofDays(400).toMillis();

  private final TestCluster cluster;
  private final CaxtonClient client;
  private final Trial trial;
  private final Future<?> driver;

  /**
   * The next advance for a wait whose end the history does not show. It doubles without progress.
   */
  private long guessMillis = GUESS_MILLIS_MIN;

  TrialSupervisor(TestCluster cluster, Trial trial, Future<?> driver) {
    this.cluster = cluster;
    client = cluster.client();
    this.trial = trial;
    this.driver = driver;
  }

  void awaitEnd(Duration timeout) throws Exception {
    long end = System.nanoTime() + timeout.toNanos();
    long fence = 0;
    Task task = look();
    for (; !Tasks.ended(task); task = look()) {
      boolean driven = driver.isDone();
      if (driven) {
        driver.get();
      }
      GetRunResponse run = read(trial.id);
      if (System.nanoTime() - end > 0) {
        rejectPaused(run);
        throw new TimeoutException(
            "the run did not end within "
                + timeout.toMillis()
                + " ms. "
                + (task.getWaitsFor().isEmpty()
                    ? "Its handler, or a step or effect, has not returned"
                    : "It waits for "
                        + task.getWaitsFor()
                        + ". Send signals and answers in drive(), and add children with"
                        + " serving()"));
      }
      guessMillis = task.getFence() == fence ? guessMillis : GUESS_MILLIS_MIN;
      fence = task.getFence();
      if (!settleHeldEffect(run)) {
        long millis = skippable(run, driven);
        if (millis > 0 && millis < Long.MAX_VALUE) {
          cluster.advance(Duration.ofMillis(millis));
        }
      }
    }
    if (task.getState() == TaskState.TASK_STATE_COMPLETED) {
      try {
        driver.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        throw new IllegalStateException("the run has completed, but drive() has not returned", e);
      }
    }
  }

  private Task look() throws Exception {
    return client.tasks().await(trial.id, LOOK).get();
  }

  /** Nobody will resume a run or child that has paused instead of failing. */
  private static void rejectPaused(GetRunResponse run) {
    Task task = run.getRun().getTask();
    if (task.hasPause() && task.getFailuresCount() > 0) {
      throw new IllegalStateException(
          "'%s' paused on a failure: %s"
              .formatted(task.getQueue(), task.getFailuresList().getLast().getMessage()));
    }
  }

  private GetRunResponse read(String taskId) {
    return CaxtonException.join(
        client.runs().getAll(GetRunRequest.newBuilder().setTaskId(taskId).build()));
  }

  private boolean settleHeldEffect(GetRunResponse run) {
    for (RecordedEffect entry : run.getEntriesList()) {
      String key = entry.getKey().replaceFirst("/unknown-[0-9]+$", "");
      if (entry.getDerived()
          && entry.getState() == EFFECT_STATE_WAITING
          && !key.equals(entry.getKey())
          && trial.lost.containsKey(key)) {
        try {
          CaxtonException.join(
              client
                  .runs()
                  .settle(
                      SettleEffectRequest.newBuilder()
                          .setSubject(trial.id)
                          .setKey(key)
                          .setResult(trial.lost.get(key))
                          .setBy("the check")
                          .build()));
        } catch (CaxtonException rejected) {
          if (rejected.reason() != ErrorReason.IN_USE) {
            throw rejected;
          }
        }
        return true;
      }
    }
    return false;
  }

  /** Returns how many milliseconds may pass, or Long.MAX_VALUE if time does not end the wait. */
  private long skippable(GetRunResponse run, boolean driven) {
    Task task = run.getRun().getTask();
    if (driven) {
      rejectPaused(run);
    }
    if (task.getState() != TaskState.TASK_STATE_PENDING || task.hasPause()) {
      return 0;
    }
    Set<String> keys = new HashSet<>(run.getRun().getAwaitedList());
    List<RecordedEffect> open =
        run.getEntriesList().stream()
            .filter(
                entry ->
                    entry.getState() == EFFECT_STATE_WAITING
                        && entry.getKind() != EntryKind.ENTRY_KIND_BUFFERED_SIGNAL)
            .toList();
    open.forEach(join -> keys.addAll(join.getMembersList()));
    return open.stream()
        .filter(entry -> entry.getDerived() || keys.contains(entry.getKey()))
        .mapToLong(entry -> skippable(entry, driven))
        .min()
        .orElseGet(this::guess);
  }

  private long skippable(RecordedEffect entry, boolean driven) {
    long due = entry.getDueWallMillis();
    long left = due == 0 ? Long.MAX_VALUE : Math.max(1, due - cluster.now().toEpochMilli());
    return switch (entry.getKind()) {
      case ENTRY_KIND_CHILD -> skippable(read(entry.getChildId()), driven);
      case ENTRY_KIND_SIGNAL -> driven ? left : 0;
      case ENTRY_KIND_QUESTION ->
          !driven ? 0 : entry.getQuestion().getAsked().getWithinMillis() > 0 ? guess() : left;
      default -> left;
    };
  }

  private long guess() {
    long millis = guessMillis;
    guessMillis = 2 * Math.min(millis, GUESS_MILLIS_MAX);
    return millis > GUESS_MILLIS_MAX ? Long.MAX_VALUE : millis;
  }
}
