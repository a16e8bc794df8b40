package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells a branch that queues behind other runs from one that a code change has removed. */
final class Contention {
  private static final long QUIET_MILLIS = 5_000;
  private static final long BUSY_MILLIS_MAX = 60_000;

  /** Every thread has some lag, even without a limiter. */
  private static final long LAG_MILLIS_MIN = 1_000;

  /** The latest use of a name, and the time of the latest use by any other run. */
  private record Use(String run, long millis, long otherMillis) {
    long millisExcept(String own) {
      return run.equals(own) ? otherMillis : millis;
    }
  }

  private static final Map<String, Use> USES =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Use>build().asMap();
  private static final Map<Operation, String> RUNNING = new ConcurrentHashMap<>();

  private static volatile long laggedMillis = -Threads.FOREVER;

  private Contention() {}

  static void note(Operation operation) {
    String run = operation.scope.live.history.runId;
    USES.compute(
        Keys.withoutDigits(operation.key),
        (name, last) ->
            new Use(
                run, Threads.millis(), last == null ? -Threads.FOREVER : last.millisExcept(run)));
  }

  /** Whether any call has passed a limiter lately. This is weak evidence, so it expires. */
  static boolean isBusy(long waitedMillis) {
    RUNNING.keySet().forEach(Contention::noteLag);
    return waitedMillis < BUSY_MILLIS_MAX && laggedMillis > Threads.millis() - QUIET_MILLIS;
  }

  private static void noteLag(Operation operation) {
    if (operation.origin.getLagMillis() > LAG_MILLIS_MIN) {
      laggedMillis = Threads.millis();
    }
  }

  static void running(Operation operation) {
    noteLag(operation);
    RUNNING.put(operation, Keys.withoutDigits(operation.key));
  }

  static void ended(Operation operation) {
    note(operation);
    RUNNING.remove(operation);
  }

  static boolean isRunning(Set<String> names) {
    return RUNNING.values().stream().anyMatch(names::contains);
  }

  /** Whether other runs of this process are passing a limiter at which this key may wait. */
  static boolean isQueued(String key, String run) {
    String name = Keys.withoutDigits(key);
    boolean running =
        RUNNING.entrySet().stream()
            .anyMatch(
                each ->
                    each.getValue().equals(name)
                        && !each.getKey().scope.live.history.runId.equals(run));
    Use last = USES.get(name);
    return running || (last != null && last.millisExcept(run) > Threads.millis() - QUIET_MILLIS);
  }
}
