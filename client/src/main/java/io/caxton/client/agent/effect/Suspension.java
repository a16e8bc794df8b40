package io.caxton.client.agent.effect;

import com.google.common.base.Ascii;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Suspended;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.Suspend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Decides on what terms an idle run is suspended, and suspends one whose handler is not cached. */
final class Suspension {
  private static final long CENTURY_MILLIS = 100 * 365 * 86_400_000L;
  private static final long UNSEEN_THREADS_MILLIS = 600_000;

  private static final AtomicBoolean WARNED_OF_POOL = new AtomicBoolean();
  private static final int REASON_CHARACTERS_MAX = 240;

  // How long a handler that cannot be cached keeps its grant for a thread, a lock and a timer.
  private static final long THREAD_MILLIS = 100;
  private static final long LOCK_MILLIS = 1_000;
  private static final long TIMER_MILLIS = 60_000;

  /** The waits that only the worker knows. */
  final List<TryPauses.Pause> pauses = new ArrayList<>();

  long idleSinceMillis;

  /** That of the latest terms. */
  Pin pin = Pin.NOTHING;

  /** What is sent once the handler has unwound. */
  private volatile Optional<AwaitOutcomes> pending = Optional.empty();

  /** The suspension has released the task. */
  boolean released;

  private final Invocation live;
  private final Exchange exchange;

  Suspension(Invocation live, Exchange exchange) {
    this.live = live;
    this.exchange = exchange;
  }

  Optional<TryPauses.Pause> firstPause() {
    return pauses.isEmpty()
        ? exchange.stall
        : Stream.concat(pauses.stream(), exchange.stall.stream())
            .min(Comparator.comparingLong(TryPauses.Pause::endMillis));
  }

  /** Returns nothing while the run must keep its grant. */
  Optional<Suspend> terms() {
    Scope root = live.root;
    Optional<TryPauses.Pause> pause = firstPause();
    if (pause.isEmpty() && !exchange.isWaiting()) {
      return Optional.empty();
    }
    boolean idle = root.isIdle(exchange.stall.isPresent());
    List<Operation> blockedTries = idle ? List.of() : live.foreignWaits.blockedTries();
    boolean canPin = !blockedTries.isEmpty() && blockedTries.stream().noneMatch(each -> each.timed);
    OptionalInt offered = live.host.cacheSize();
    if (!idle && !(canPin && offered.isPresent())) {
      if (!root.waiters.isEmpty()) {
        live.scheduler.wakeIn(root.running.isEmpty() ? THREAD_MILLIS : LOCK_MILLIS);
      }
      return Optional.empty();
    }
    boolean inBody = root.running.stream().anyMatch(each -> each.inner != null || each.racing);
    pin = root.activity.mayAdvance() || live.rechecks.expectsThread() ? Pin.BRANCH : Pin.NOTHING;
    pin = inBody || !pauses.isEmpty() ? Pin.CALL : pin;
    OptionalInt cacheSize =
        pin != Pin.CALL && root.waiters.stream().anyMatch(each -> each.pooled)
            ? OptionalInt.empty()
            : offered;
    Suspend.Builder terms = Suspend.newBuilder();
    long wake = pause.map(each -> Math.max(1, each.leftMillis())).orElse(Threads.FOREVER);
    if (cacheSize.isEmpty()) {
      idleSinceMillis = idleSinceMillis == 0 ? Threads.millis() : idleSinceMillis;
      long left = idleSinceMillis + lingerMillis(inBody) - Threads.millis();
      if (left > 0) {
        live.scheduler.wakeIn(left);
        return Optional.empty();
      }
      wake = isHeldUp() ? Math.min(wake, live.rechecks.delayMillis()) : wake;
    } else if (pin == Pin.CALL && !live.host.hasRoomForCall()) {
      live.scheduler.wakeIn(LOCK_MILLIS);
      return Optional.empty();
    } else if (pin != Pin.NOTHING) {
      if (holdsPoolThread(root) && !WARNED_OF_POOL.getAndSet(true)) {
        Invocation.LOG.log(
            System.Logger.Level.WARNING,
            "run "
                + (live.history.runId.isEmpty()
                    ? live.journal.subject.getTaskId()
                    : live.history.runId)
                + " waits inside a step or tool, and keeps its platform thread so that this code"
                + " does not run twice. Such runs can use up a pool of fixed size; use"
                + " Executors.newVirtualThreadPerTaskExecutor() instead");
      }
      terms.setCached(true).setProvisionalMillis(CENTURY_MILLIS).setExclusive(pin == Pin.CALL);
    } else {
      terms.setCached(cacheSize.getAsInt() > 0);
    }
    if (terms.getProvisionalMillis() == 0 && !live.journal.subject.hasMessage()) {
      // The handler may have given work to a pool that it did not create.
      terms.setProvisionalMillis(UNSEEN_THREADS_MILLIS);
    }
    terms.setPrompt(terms.getCached() && live.host.expectsSlot());
    pause.ifPresent(
        each ->
            terms.setReason(
                Ascii.truncate(
                    each.reason().replaceAll("\\P{ASCII}", "?"), REASON_CHARACTERS_MAX, "")));
    return Optional.of(terms.setWakeMillis(wake == Threads.FOREVER ? 0 : wake).build());
  }

  private static boolean holdsPoolThread(Scope scope) {
    return scope.waiters.stream().anyMatch(each -> each.pooled)
        || scope.running.stream()
            .anyMatch(each -> each.inner != null && holdsPoolThread(each.inner));
  }

  private boolean isHeldUp() {
    Activity activity = live.root.activity;
    return activity.isHeldUp()
        || live.rechecks.expectsThread()
        || (activity.unseenThreads.get() > 0 && activity.isOutside(live.root.main));
  }

  private long lingerMillis(boolean inBody) {
    long soon = live.history.latestWallMillis + TIMER_MILLIS;
    if (inBody
        && exchange.awaits("").getKeysList().stream()
            .map(key -> live.history.entries.get(key).getDueWallMillis())
            .anyMatch(due -> due > 0 && due < soon)) {
      return TIMER_MILLIS;
    }
    if (isHeldUp()) {
      return LOCK_MILLIS;
    }
    return live.root.activity.mayAdvance() ? THREAD_MILLIS : 0;
  }

  /** The handler keeps its grant while it unwinds, so its finally blocks overlap with no replay. */
  void unwind(Suspend terms) {
    AwaitOutcomes.Builder awaits = exchange.awaits("");
    if (Exchange.canWake(awaits, terms)) {
      pending = Optional.of(awaits.setSuspend(terms).build());
      if (terms.getWakeMillis() > 0 && isHeldUp()) {
        live.rechecks.count();
      }
      Suspended why =
          new Suspended(
              Stream.concat(exchange.blocked.stream(), awaits.getKeysList().stream())
                  .findFirst()
                  .orElse(terms.getReason()));
      live.scheduler.close(why);
    }
  }

  /**
   * Sends the pending suspension, if there is one. Throws if the handler must run again instead.
   */
  void complete() {
    if (pending.isPresent()) {

      RunResult result =
          live.journal.send(
              RunItem.newBuilder().setAwaits(pending.get().toBuilder().setSeen(live.history.seen)));
      released = result.getOutcomes().getSuspended();
      if (!released && result.getWaitsFor().isEmpty()) {
        throw runAgain();
      }
      if (released) {
        live.rechecks.suspended.complete(null);
      }
    }
  }

  /** The cluster never takes a release with a delay for a suspension. */
  private static RetryAfter runAgain() {
    return RetryAfter.release(Duration.ofMillis(1), "the run can already continue");
  }
}
