package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import io.caxton.client.CaxtonException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Has a suspended run replayed if its unwound handler could have advanced without an outcome. */
final class Rechecks {
  private static final long DELAY_MILLIS_MIN = 10_000;
  private static final int DOUBLINGS_MAX = 20;

  /** A run that has made no progress is at the same place. */
  private record Place(String runId, int seen) {}

  private static final Map<Place, Integer> COUNTS =
      CacheBuilder.newBuilder().maximumSize(10_000).<Place, Integer>build().asMap();

  /** Completes when the run is suspended and the handler cannot continue. */
  final CompletableFuture<Void> suspended = new CompletableFuture<>();

  private final Invocation live;
  private boolean late;

  Rechecks(Invocation live) {
    this.live = live;
  }

  private Place place() {
    return new Place(live.localId(), live.history.seen);
  }

  void count() {
    COUNTS.merge(place(), 1, Integer::sum);
  }

  /** Whether an earlier invocation left a thread behind at this place. */
  boolean expectsThread() {
    return COUNTS.containsKey(place());
  }

  /** Doubles without progress. The count matters if the cluster's clock is ahead, as in a test. */
  long delayMillis() {
    long latest = live.history.latestWallMillis;
    return Math.max(
        DELAY_MILLIS_MIN << Math.min(DOUBLINGS_MAX, COUNTS.getOrDefault(place(), 0)),
        latest == 0 ? 0 : System.currentTimeMillis() - latest);
  }

  /**
   * A thread calls the run after the end of its invocation. An unknown one still had work to do.
   */
  void calledLate() {
    synchronized (live.lock) {
      if (!late
          && !ThreadScope.current().direct()
          && !live.root.activity.isOutside(Thread.currentThread())
          && !live.journal.subject.hasMessage()) {
        late = true;
        var unused = suspended.thenRunAsync(this::wake, Threads::start);
      }
    }
  }

  private void wake() {
    try {
      // Any later invocation at this place expects the thread, and arranges its own recheck.
      if (COUNTS.putIfAbsent(place(), 0) == null) {
        live.scheduler.resume(false);
      }
    } catch (CaxtonException gone) {
      Invocation.LOG.log(
          System.Logger.Level.DEBUG, "run " + live.history.runId + " was not woken", gone);
    }
  }
}
