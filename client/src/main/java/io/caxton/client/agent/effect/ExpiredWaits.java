package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RunItem;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

  /** Ends a record if no wait expired between the operation's beginning and its outcome. */
  private static final String IN_TIME = " in time";

  private record Wait(Object blocker, List<StackTraceElement> place) {}

  /** Whether the handler's thread last waited for another thread, rather than sleeping. */
  boolean joined;

  private final Scope scope;

  /** The first timed wait that was seen since the last delivery. */
  private Optional<Wait> first = Optional.empty();

  private Optional<Wait> current = Optional.empty();

  /** The operations that began since the code was last idle. */
  private final Set<Operation> unobserved = new HashSet<>();

  /** Those that began with the current wait, or during it. */
  private final Set<Operation> awaited = new HashSet<>();

  private long sinceMillis;
  private boolean delivered;
  private int recorded;

  ExpiredWaits(Scope scope) {
    this.scope = scope;
  }

  /** An operation that follows the wait already holds back later outcomes. */
  void began(Operation operation) {
    if (Thread.currentThread().equals(scope.main)) {
      first = Optional.empty();
    } else {
      unobserved.add(operation);
    }
  }

  /** Call this when the code is idle. */
  void observe() {
    Thread main = scope.main;
    if (scope.activity.isOutside(main)) {
      joined = LockSupport.getBlocker(main) != null;
    }
    Optional<Wait> last = current;
    current =
        scope.isRoot()
                && scope.activity.isOutside(main)
                && main.getState() == Thread.State.TIMED_WAITING
            ? Optional.ofNullable(LockSupport.getBlocker(main))
                .map(blocker -> new Wait(blocker, List.of(main.getStackTrace())))
            : Optional.empty();
    if (!current.equals(last) || current.isEmpty()) {
      awaited.clear();
    }
    awaited.addAll(unobserved);
    unobserved.clear();
    if ((delivered || first.isEmpty()) && !current.equals(first)) {
      first = current;
      sinceMillis = Threads.millis();
    }
    delivered = false;
  }

  /** Whether the handler's thread is still in the timed wait with which this operation began. */
  boolean awaits(Operation operation) {
    return current.isPresent() && awaited.contains(operation);
  }

  boolean isEarly(Operation next) {
    return current.isPresent()
        && scope
            .live
            .history
            .find(key(next.key))
            .filter(entry -> isEarly(next, entry.getResult().toStringUtf8()))
            .isPresent();
  }

  private boolean isEarly(Operation next, String record) {
    boolean isFirst = current.equals(first);
    // The expired waits were for other operations, so a delay would only make this one late too.
    if (record.endsWith(IN_TIME) && !isFirst && awaits(next)) {
      return false;
    }
    long waited = Threads.millis() - sinceMillis - (isFirst ? MARGIN_MILLIS : 0);
    return waited < Long.parseLong(record.replace(IN_TIME, ""));
  }

  void delivering(Operation next) {
    delivered = true;
    Invocation live = scope.live;
    if (!current.equals(first)
        && live.history.find(key(next.key)).isEmpty()
        && !live.journal.log.isOlder()
        && !live.timedJoins.hasExpiredEarly()
        && recorded++ < RECORDED_MAX) {
      long millis = Threads.millis() - sinceMillis;
      ByteString record = ByteString.copyFromUtf8(millis + (awaits(next) ? IN_TIME : ""));
      live.scheduler.exchange.queue(
          RunItem.newBuilder()
              .setKey(key(next.key))
              .setStep(RecordStep.newBuilder().setValue(true).setResult(record)));
    }
    awaited.remove(next);
  }

  static String key(String next) {
    return Keys.TIMER + Keys.digest(next);
  }
}
