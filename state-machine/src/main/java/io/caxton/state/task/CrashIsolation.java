package io.caxton.state.task;

import io.caxton.state.hash.Hash64;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.RunningSuspects;
import io.caxton.state.replica.Progress;
import io.caxton.v1.CrashSuspicion;
import io.caxton.v1.Task;

/**
 * Decides which failures count against a run, and how far apart the runs of a lost worker are
 * retried.
 */
final class CrashIsolation {
  /** Each further loss divides the groups by this. */
  private static final int GROUPS = 8;

  /** Ends a run whose failures only look like progress. */
  private static final int FORGIVEN_MAX = 1_000;

  private static final int POSTPONE_MILLIS = 100;

  private CrashIsolation() {}

  static boolean ranAlone(Task task) {
    return task.getSuspicion().getGroupMax() == 1;
  }

  /** Returns the task before its loss is charged. {@code lost} counts its agent's tasks. */
  static Task.Builder lost(Progress now, QueueState queue, Task task, int lost) {
    int max = new Backoff(task.getRetry(), queue.policy().retry()).attemptsMax();
    int left = max + task.getAttemptsForgiven() - task.getAttemptsCharged() - 1;
    boolean shared =
        !ranAlone(task) && (lost > 1 || task.hasSuspicion() || hasDefaultLimit(queue, task));
    boolean spared = shared && left <= 0 && max > 1;
    int group = task.hasSuspicion() ? Math.min(lost, task.getSuspicion().getGroupMax()) : lost;
    return task.toBuilder()
        .setAttemptsForgiven(task.getAttemptsForgiven() + (spared ? 1 : 0))
        .setSuspicion(
            CrashSuspicion.newBuilder()
                // Most losses are no run's fault, so the first does not slow the recovery.
                .setGroupMax(
                    !task.hasSuspicion() && left > 1
                        ? RunningSuspects.GROUP_MAX
                        : Math.max(1, group / GROUPS))
                .setSharedLosses(
                    task.getSuspicion().getSharedLosses() + (shared && !spared ? 1 : 0))
                .setSurvivedMillis(now.tick() - task.getGrantedTick()));
  }

  /**
   * The waiting runs try at different times, so that a process which becomes free soon gets one.
   */
  static Task postponed(Progress now, Task task) {
    int group = task.getSuspicion().getGroupMax();
    int spread = group == RunningSuspects.GROUP_MAX ? 20 : Math.clamp(group, 10, 100);
    long slot =
        now.tick() / POSTPONE_MILLIS + 1 + Math.floorMod(Hash64.mix(task.getOrder()), spread);
    return task.toBuilder()
        .setNotBeforeTick(slot * POSTPONE_MILLIS)
        .setOrder(now.nextOrder())
        .setRevision(now.position())
        .build();
  }

  /** A long call must not keep the other suspects waiting. */
  static boolean hasOutlived(Progress now, Task granted) {
    return granted.hasSuspicion()
        && now.tick() - granted.getGrantedTick() > 2 * granted.getSuspicion().getSurvivedMillis();
  }

  static Task.Builder cleared(Task task) {
    return forgive(task, task.getAttemptsForgiven() + task.getSuspicion().getSharedLosses());
  }

  static Task progressed(QueueState queue, Task task) {
    return (hasDefaultLimit(queue, task) ? forgive(task, task.getAttemptsCharged()) : cleared(task))
        .build();
  }

  private static Task.Builder forgive(Task task, int attempts) {
    return task.toBuilder()
        .clearSuspicion()
        .setAttemptsForgiven(
            Math.max(
                task.getAttemptsForgiven(),
                Math.min(Math.min(attempts, task.getAttemptsCharged()), FORGIVEN_MAX)));
  }

  private static boolean hasDefaultLimit(QueueState queue, Task task) {
    return task.getRetry().getAttemptsMax() == 0 && queue.policy().retry().getAttemptsMax() == 0;
  }
}
