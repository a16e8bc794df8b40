package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import io.caxton.v1.RecordedEffect;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps the recorded time between outcomes while a thread waits for a plain timer, so that the
 * timer ends between the same outcomes in every pass. Waiting for the timer itself would make
 * concurrent sleeps consecutive.
 */
final class Pace {
  /** Keeps equal timers from ending together. */
  private static final long SPACING_MILLIS = 20;

  /** Limits what the spacing adds to a pass to one second. */
  private static final int SPACINGS_MAX = 50;

  private static final long SLEEP_MILLIS_MAX = 30_000;

  /** For a thread that may be waiting for the very outcome that is held back. */
  private static final long WAIT_MILLIS_MAX = 5_000;

  private static final long ORIGINAL_SPEED_MILLIS_MAX = 120_000;
  private static final Map<String, Boolean> ORIGINAL_SPEED =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Boolean>build().asMap();

  private final Scope scope;
  private long originalSpeedEndMillis;
  private boolean sawBranch;
  private RecordedEffect last;
  private int spacings;
  private boolean spaced;
  private final HandOver handOver;

  /** Converts {@link Threads#millis} to the time of the history. */
  private long offsetMillis = -Threads.FOREVER;

  Pace(Scope scope, int replays) {
    handOver = new HandOver(scope.activity, replays);
    this.scope = scope;
    originalSpeedEndMillis =
        replays > 0 && ORIGINAL_SPEED.getOrDefault(scope.live.localId(), false)
            ? Threads.millis() + ORIGINAL_SPEED_MILLIS_MAX
            : Long.MIN_VALUE;
  }

  void delivered(Operation operation) {
    if (operation.caller != null && isBranch(operation.caller)) {
      sawBranch = true;
      handOver.begin();
    }
    RecordedEffect entry = operation.outcome;
    last = entry;
    spacings += spaced ? 1 : 0;
    spaced = false;
    offsetMillis = Math.max(offsetMillis, entry.getEndedWallMillis() - Threads.millis());
  }

  /**
   * A new effect, or one with other values, may follow from a timer on a thread that is not in
   * sight, as with completeOnTimeout. A replay at the original speed tells that from changed code.
   */
  void doubt(Operation effect) {
    if (originalSpeedEndMillis != Long.MIN_VALUE) {
      // The speed was not the cause.
      originalSpeedEndMillis = Long.MIN_VALUE;
      ORIGINAL_SPEED.put(scope.live.localId(), false);
    } else if (sawBranch && ORIGINAL_SPEED.putIfAbsent(scope.live.localId(), true) == null) {
      scope.live.replayIfAllowed(
          scope,
          "'" + effect.key + "' has changed, so the replay is repeated at its original speed");
    }
  }

  boolean isEarly(Operation next) {
    long took = next.outcome.getEndedWallMillis() - next.outcome.getBegunWallMillis();
    // A call of this pass has no recorded beginning.
    if (next.hasCode()
        && next.outcome.getBegunWallMillis() > 0
        && Threads.millis() < Math.min(originalSpeedEndMillis, next.begunMillis + took)) {
      return true;
    }
    if (last == null) {
      return false;
    }
    if (handOver.isInProgress()) {
      return true;
    }
    Activity activity = scope.activity;
    if (spacings < SPACINGS_MAX && activity.isPausing(SPACING_MILLIS, this::isBranch)) {
      spaced = true;
      return true;
    }
    if (next.outcome.getEndedWallMillis() <= Threads.millis() + offsetMillis) {
      return false;
    }
    // The time between two grants must not make a timeout expire.
    boolean sameGrant =
        next.isLocal() && last.getFence() != 0 && next.outcome.getFence() == last.getFence();
    return activity.isPausing(SLEEP_MILLIS_MAX, thread -> isBranch(thread) && sleeps(thread))
        || (sameGrant
            && activity.isPausing(WAIT_MILLIS_MAX, thread -> isBranch(thread) || sleeps(thread)));
  }

  private boolean isBranch(Thread thread) {
    return !thread.equals(scope.main);
  }

  private static boolean sleeps(Thread thread) {
    return LockSupport.getBlocker(thread) == null;
  }
}
