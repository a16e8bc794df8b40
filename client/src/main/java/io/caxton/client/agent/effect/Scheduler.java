package io.caxton.client.agent.effect;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Suspended;
import io.caxton.client.agent.effect.DeliveryQueue.Status;
import io.caxton.client.codec.UnreadablePayload;
import io.caxton.text.ReferenceText;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.Spending;
import io.caxton.v1.Suspend;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/** After each event of an invocation, delivers what it can and decides what to tell the cluster. */
public final class Scheduler {
  /** A thread does not report that it has ended, or that it waits outside an operation. */
  private static final long THREAD_CHECK_MILLIS = 2;

  /** A message handler and a stopping agent have no stream on which the cluster reports changes. */
  private static final long UNNOTIFIED_MILLIS = 200;

  /** How long the handler may wait for threads that the end of the attempt has unwound. */
  private static final long UNWIND_MILLIS = 1_000;

  private static final long PINNED_MILLIS_MIN = 3_600_000;

  final Exchange exchange;
  final Suspension suspension;

  /** The operations whose outcomes have not been delivered. */
  final Map<String, Operation> operations = new HashMap<>();

  /** Completes with the exception that ends the attempt. */
  final CompletableFuture<RuntimeException> ended = new CompletableFuture<>();

  final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** The writes that need the grant. */
  int holds;

  /** Those among them that may return an outcome. */
  int writes;

  private final Invocation live;
  private final Set<Scope> unsettled = new HashSet<>();
  private boolean parked;
  private long askedMillis;
  private long alarmMillis = Threads.FOREVER;

  Scheduler(Invocation live) {
    this.live = live;
    exchange = new Exchange(live);
    suspension = new Suspension(live, exchange);
  }

  void learn(RecordedEffect entry) {
    live.history.learn(entry);
    Operation operation = operations.get(entry.getKey());
    if (operation != null && History.isSettled(entry)) {
      settle(operation, entry);
    }
  }

  /** Gives the operation its place. A step or effect reports itself when it is ready. */
  void settle(Operation operation, RecordedEffect entry) {
    try {
      live.envelopes().require(entry);
    } catch (UnreadablePayload unreadable) {
      fail(unreadable);
      return;
    }
    if ((operation.kind == EntryKind.ENTRY_KIND_QUESTION
            || operation.kind == EntryKind.ENTRY_KIND_SIGNAL)
        && exchange.isQueued(operation.key)) {
      return; // It may be about to be asked again with other terms, or to be unread.
    }
    operation.scope.queue().settle(operation, live.history.number(entry));
    unsettled.add(operation.scope);
    if (!operation.isLocal() && operation.ended.complete(null)) {
      operation.outcome = entry;
      operation.ready = ReferenceText.in(entry.getResult()).isEmpty();
      if (!operation.ready) {
        Threads.start(() -> load(operation, entry));
      }
    }
  }

  private void load(Operation operation, RecordedEffect entry) {
    try {
      operation.outcome = Results.loaded(live, entry);
    } catch (UnreadablePayload unreadable) {
      operation.failure = unreadable;
      fail(unreadable);
    } catch (RuntimeException unreadable) {
      operation.failure = unreadable;
    }
    synchronized (live.lock) {
      operation.ready = true;
      advance(operation.scope);
    }
  }

  /** Ends the attempt. The steps and effects that are running finish and record first. */
  void fail(RuntimeException error) {
    synchronized (live.lock) {
      end(error);
      live.root.wakeAll();
      advance();
    }
  }

  void close(RuntimeException error) {
    synchronized (live.lock) {
      end(error);
      close();
    }
  }

  void close() {
    live.root.close();
    operations.clear();
    closed.complete(null);
    if (parked) {
      live.host.wanted();
    }
  }

  private void end(RuntimeException error) {
    if (ended.complete(error) && live.root.activity.isOutside(live.root.main)) {
      Threads.after(
          UNWIND_MILLIS,
          live.unwinding,
          () -> {
            synchronized (live.lock) {
              if (!live.unwinding.isDone() && !live.host.isStopped()) {
                live.root.main.interrupt();
              }
            }
          });
    }
  }

  /** The handler was told to stop. If no operation is in progress, it may still return a result. */
  public void stop() {
    synchronized (live.lock) {
      if (!live.root.running.isEmpty() || !live.root.waiters.isEmpty()) {
        close(stopped());
      }
    }
  }

  static CancellationException stopped() {
    return new CancellationException("the handler was told to stop");
  }

  /** The cluster may have outcomes that the handler waits for. */
  public void notified() {
    synchronized (live.lock) {
      exchange.stale |= exchange.isWaiting() || exchange.inFlight || parked;
      advance();
    }
  }

  /** Whether a cached suspension may have ended the grant. */
  public boolean isSuspended() {
    return !live.journal.held.isDone();
  }

  /** Includes a suspension that is still on its way. */
  public boolean hasSuspendedCall() {
    synchronized (live.lock) {
      return isSuspended() && suspension.pin == Pin.CALL;
    }
  }

  public long historyBytes() {
    synchronized (live.lock) {
      return live.history.bytes;
    }
  }

  public boolean isClosed() {
    return closed.isDone();
  }

  /** Wakes the suspended run. With {@code claim}, the response may have a new grant. */
  public RunOutcomes resume(boolean claim) {
    return live.journal
        .send(
            RunItem.newBuilder()
                .setResume(ResumeRun.newBuilder().setClaim(claim).setSeen(live.history.seen)))
        .getOutcomes();
  }

  /** Has the run replayed later, because its evicted handler could have advanced. */
  public void resumeLater() {
    live.journal.send(
        RunItem.newBuilder()
            .setResume(ResumeRun.newBuilder().setDelayMillis(live.rechecks.delayMillis())));
    live.rechecks.count();
  }

  /** Whether a pinned handler that has been suspended for this long should leave the cache. */
  public boolean hasExpired(long parkedMillis) {
    synchronized (live.lock) {
      // A replay would restart a sleep or queue for a permit again. Other timers get more time with
      // each recheck.
      return !live.root.activity.isHeldUp()
          && parkedMillis >= Math.max(PINNED_MILLIS_MIN, live.rechecks.delayMillis() / 2);
    }
  }

  /**
   * Continues under the grant that {@link #resume} returned. No {@link Host#wanted} of this
   * suspension follows {@code reset}.
   */
  public void resumed(RunOutcomes outcomes, Runnable reset) {
    Journal journal = live.journal;
    journal.subject = journal.subject.toBuilder().setFence(outcomes.getGrant().getFence()).build();
    exchange.receive(outcomes, List.of(), false);
    synchronized (live.lock) {
      parked = false;
      reset.run();
      exchange.stall = Optional.empty();
      if (!live.spent.isEmpty()) {
        // The new grant has its own reservation, of which the handler has used nothing yet.
        Spending.Builder unused = Spending.newBuilder();
        live.spent.forEach(charge -> unused.addSpent(charge.toBuilder().clearAmount()));
        exchange.queue(RunItem.newBuilder().setSpending(unused));
      }
      live.root
          .tries()
          .filter(each -> each.inner.hasOperations())
          .forEach(each -> each.inner.waitedUntilMillis = Threads.millis());
      journal.held.complete(null);
      advance();
    }
  }

  /** Unwinds the suspended handler. */
  public void evict() {
    giveUp(new Suspended("a replay"));
    live.rechecks.suspended.complete(null);
  }

  private void giveUp(RuntimeException why) {
    synchronized (live.lock) {
      parked = false;
      close(why);
      live.journal.held.complete(null);
    }
  }

  void advance(Scope changed) {
    synchronized (live.lock) {
      unsettled.add(changed);
      advance();
    }
  }

  void advance() {
    synchronized (live.lock) {
      if (live.root.closed) {
        return;
      }
      if (writes == 0) {
        // The missing numbers belong to outcomes that have been replaced.
        live.history.completeThrough(exchange.through);
      }
      Set<Status> stalls = EnumSet.noneOf(Status.class);
      for (Iterator<Scope> scopes = unsettled.iterator(); scopes.hasNext(); ) {
        Status status = deliverIn(scopes.next());
        if (status == Status.IDLE) {
          scopes.remove();
        } else {
          stalls.add(status);
        }
      }
      String marker = ended.isDone() ? "" : live.root.heldMarker();
      if (!marker.isEmpty() && !stalls.contains(Status.GAP)) {
        // What the handler starts meanwhile may follow from another order, so it is not sent.
        if (!exchange.inFlight && stalls.contains(Status.CHANGED)) {
          new VersionMarkers(live).restartAfter(marker);
        }
      } else if (!exchange.inFlight) {
        communicate(!stalls.isEmpty(), stalls.contains(Status.GAP) && writes == 0);
      }
    }
  }

  private Status deliverIn(Scope scope) {
    scope.activity.expectCheck(false);
    while (!scope.closed && !(ended.isDone() && scope.isRoot())) {
      DeliveryQueue queue = scope.queue();
      if (scope.activity.isActive()) {
        if (queue.isEmpty() && scope.waiters.isEmpty()) {
          break;
        }
        wakeIn(THREAD_CHECK_MILLIS);
        scope.activity.expectCheck(true);
        return Status.LOADING;
      }
      Status status = queue.next(this::deliver);
      switch (status) {
        case BEHIND -> waitForBranch(scope);
        case IDLE -> queue.expected.caughtUp();
        case EARLY -> wakeIn(THREAD_CHECK_MILLIS);
        default -> {}
      }
      if (status != Status.DELIVERED) {
        return status;
      }
    }
    if (scope.closed && scope.hasOperations()) {
      // A later try may have begun the same wait.
      scope.queue().abandonedSignals().stream()
          .filter(each -> each.equals(operations.get(each.key)))
          .forEach(this::deliver);
    }
    return Status.IDLE;
  }

  private void waitForBranch(Scope scope) {
    ExpectedOperations expected = scope.queue().expected;
    wakeIn(Math.min(Gridlock.POLL_MILLIS, expected.deadlineMillis - Threads.millis()));
    long millis = scope.isRoot() && !scope.returned ? expected.yieldMillis() : 0;
    if (millis > 0) {
      end(RetryAfter.release(Duration.ofMillis(millis), "replays take turns at a shared limiter"));
      scope.wakeAll();
    }
  }

  private void deliver(Operation operation) {
    suspension.idleSinceMillis = 0;
    operation.delivered = true;
    operations.remove(operation.key);
    unreadIfAbandoned(operation);
    operation.waiters.forEach(Waiter::wake);
  }

  void unreadIfAbandoned(Operation operation) {
    if (operation.abandoned
        && operation.delivered
        && !live.journal.log.isOlder()
        && operation.kind == EntryKind.ENTRY_KIND_SIGNAL) {
      exchange.queue(RunItem.newBuilder().setKey(operation.key).setUnread(true));
    }
  }

  private void communicate(boolean stalled, boolean gap) {
    boolean failed = ended.isDone();
    boolean due =
        exchange.hasItems() || gap || (exchange.withdrawn && !failed && !live.root.returned);
    boolean waiting = exchange.isWaiting();
    if (parked) {
      if (holds > 0 || due || failed || (exchange.stale && !stalled)) {
        live.host.wanted();
      }
      return;
    }
    if (failed
        && !due
        && holds == 0
        && !stalled
        && live.root.running.stream().allMatch(each -> each.isIdle(true))) {
      close();
      return;
    }
    if (!due && !waiting && suspension.firstPause().isEmpty()) {
      return;
    }
    exchange.stall.ifPresent(pause -> wakeIn(pause.leftMillis()));
    Optional<Suspend> terms =
        stalled || failed || holds > 0 ? Optional.empty() : suspension.terms();
    Optional<Suspend> cached = terms.filter(Suspend::getCached);
    if (terms.isPresent() && cached.isEmpty() && !due && !exchange.stale) {
      suspension.unwind(terms.get());
      return;
    }
    if (waiting && terms.isEmpty() && !live.host.isNotified()) {
      exchange.stale |= Threads.millis() >= askedMillis + UNNOTIFIED_MILLIS;
      wakeIn(UNNOTIFIED_MILLIS);
    }
    boolean listed = !stalled && (waiting || terms.isPresent());
    if (due || cached.isPresent() || (listed && exchange.stale)) {
      askedMillis = Threads.millis();
      List<RunItem> items = exchange.take(listed, cached);
      Threads.start(() -> send(items));
    }
  }

  private void send(List<RunItem> items) {
    try {
      boolean suspended = exchange.send(items);
      synchronized (live.lock) {
        exchange.inFlight = false;
        parked = suspended;
        if (!suspended) {
          live.journal.held.complete(null);
        }
        advance();
      }
      if (suspended) {
        live.host.park(suspension.pin);
      }
    } catch (RuntimeException | Error thrown) {
      giveUp(thrown instanceof RuntimeException error ? error : new IllegalStateException(thrown));
    }
  }

  void wakeIn(long millis) {
    long at = Threads.millis() + millis;
    if (at < alarmMillis) {
      alarmMillis = at;
      Threads.after(millis, closed, () -> ring(at));
    }
  }

  private void ring(long at) {
    Activity.noteDelay(Threads.millis() - at);
    synchronized (live.lock) {
      if (alarmMillis == at) {
        alarmMillis = Threads.FOREVER;
        advance();
      }
    }
  }
}
