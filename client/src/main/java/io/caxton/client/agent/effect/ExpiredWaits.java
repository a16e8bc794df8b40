package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RunItem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Records that a timed wait of the handler's own thread, such as {@code get(timeout)}, ended before
 * an outcome. A replay holds back only those outcomes, so a timeout that did not expire costs no
 * time.
 */
final class ExpiredWaits {

  /** The first pass may have noticed the wait later than a replay does. */
  private static final long MARGIN_MILLIS = 1_000;

  /** A loop that polls must not use up the run's entries. */
  private static final int RECORDED_MAX = 500;

  private record Wait(Object blocker, List<StackTraceElement> place) {}

  /** Whether the handler's thread last waited for another thread, rather than sleeping. */
  boolean joined;

  private final Scope scope;

  /** The first timed wait that was seen since the last delivery. */
  private Optional<Wait> first = Optional.empty();

  private Optional<Wait> current = Optional.empty();
  private long sinceMillis;
  private boolean delivered;
  private int recorded;

  ExpiredWaits(Scope scope) {
    this.scope = scope;
  }

  /** An operation that follows the wait already holds back later outcomes. */
  void began() {
    if (Thread.currentThread().equals(scope.main)) {
      first = Optional.empty();
    }
  }

  /** Call this when the code is idle. */
  void observe() {
    Thread main = scope.main;
    if (scope.activity.isOutside(main)) {
      joined = LockSupport.getBlocker(main) != null;
    }
    current =
        scope.isRoot()
                && scope.activity.isOutside(main)
                && main.getState() == Thread.State.TIMED_WAITING
            ? Optional.ofNullable(LockSupport.getBlocker(main))
                .map(blocker -> new Wait(blocker, List.of(main.getStackTrace())))
            : Optional.empty();
    if ((delivered || first.isEmpty()) && !current.equals(first)) {
      first = current;
      sinceMillis = Threads.millis();
    }
    delivered = false;
  }

  boolean isEarly(Operation next) {
    long waited = Threads.millis() - sinceMillis - (current.equals(first) ? MARGIN_MILLIS : 0);
    return current.isPresent()
        && scope
            .live
            .history
            .find(key(next.key))
            .filter(entry -> waited < Long.parseLong(entry.getResult().toStringUtf8()))
            .isPresent();
  }

  void delivering(Operation next) {
    delivered = true;
    Invocation live = scope.live;
    if (!current.equals(first)
        && live.history.find(key(next.key)).isEmpty()
        && !live.journal.log.isOlder()
        && !live.timedJoins.hasExpiredEarly()
        && recorded++ < RECORDED_MAX) {
      ByteString millis = ByteString.copyFromUtf8(Long.toString(Threads.millis() - sinceMillis));
      live.scheduler.exchange.queue(
          RunItem.newBuilder()
              .setKey(key(next.key))
              .setStep(RecordStep.newBuilder().setValue(true).setResult(millis)));
    }
  }

  static String key(String next) {
    return Keys.TIMER + Keys.digest(next);
  }
}
