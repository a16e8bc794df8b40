package io.caxton.client.agent.life;

import com.google.common.util.concurrent.Uninterruptibles;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.effect.Host;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.Pin;
import io.caxton.client.agent.effect.Scheduler;
import io.caxton.client.trace.TracedRun;
import io.caxton.v1.Grant;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunOutcomes;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Connects an invocation with the grants of its task, and keeps it while it has none. */
final class RunHost implements Host {
  private static final long IDLE_SECONDS = 60;

  /**
   * How long a woken handler stays without progress. It may hold a lock that the running ones wait
   * for.
   */
  private static final long STALL_SECONDS = 5;

  /** An older push may have a lease that is nearly over. */
  private static final long PUSH_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  volatile RunOutcomes pushed = RunOutcomes.getDefaultInstance();

  final LiveRun run;
  private final AgentLife agent;
  private final RunningTask task;
  private final Scheduler scheduler;
  private final Semaphore events = new Semaphore(0);

  /** A later grant of the task that arrived on the stream or in a renewal. */
  private final AtomicReference<Grant> offered = new AtomicReference<>();

  private volatile boolean parked;
  private volatile boolean hasResumed;
  private volatile boolean woken;
  private volatile boolean wanted;
  private volatile boolean evicted;

  RunHost(AgentLife agent, RunningTask task, String runId, Thread handler) {
    this.agent = agent;
    this.task = task;
    run =
        new LiveRun(
            agent.line(),
            RunItem.newBuilder().setTaskId(task.taskId()).setFence(task.fence()),
            runId,
            this,
            handler);
    scheduler = run.scheduler();
  }

  @Override
  public boolean isStopped() {
    return task.cancelled();
  }

  @Override
  public void checkLease() {
    if (agent.lease().over(agent.nanoTime()) && task.stop(RunningTask.Stop.EXPIRED)) {
      agent.counters().interrupted.increment();
    }
  }

  @Override
  public TracedRun traced() {
    return task.traced();
  }

  @Override
  public int attempt() {
    return task.attempt();
  }

  @Override
  public OptionalInt cacheSize() {
    return hasCache() && !agent.closedToGrants() ? task.cacheSize : OptionalInt.empty();
  }

  @Override
  public OptionalLong graceLeftMillis() {
    return agent.graceLeftMillis();
  }

  @Override
  public boolean hasCache() {
    return task.cacheSize.isPresent() && !agent.line().isOlder();
  }

  @Override
  public boolean isNotified() {
    return agent.intake().reportsChanges() && !agent.closedToGrants();
  }

  @Override
  public void wanted() {
    if (!wanted) {
      wanted = true;
      wake();
    }
  }

  @Override
  public List<String> cappedUnits() {
    return task.grant().getCappedUnitsList();
  }

  @Override
  public boolean expectsSlot() {
    return hasResumed && agent.runs().hasSpareSlots();
  }

  private void wake() {
    woken = true;
    events.release();
  }

  void evict() {
    evicted = true;
    events.release();
  }

  /** Returns false if the handler is gone. */
  boolean changed() {
    if (parked) {
      wake();
    } else {
      agent.aside(scheduler::notified);
    }
    return !scheduler.isClosed();
  }

  boolean hasSuspendedCall() {
    return scheduler.hasSuspendedCall();
  }

  void refresh() {
    if (!scheduler.isSuspended()) {
      scheduler.notified();
    }
  }

  boolean offer(Grant grant) {
    if (grant.getFence() < task.fence()) {
      return true; // This handler has already superseded it.
    }
    if (!scheduler.isSuspended() || grant.getFence() <= task.fence()) {
      return false;
    }
    offered.set(grant);
    wake();
    return scheduler.isSuspended() || !offered.compareAndSet(grant, null);
  }

  @Override
  public boolean hasRoomForCall() {
    return agent.cache().hasRoomForCall(task.cacheSize.orElseThrow());
  }

  @Override
  public void park(Pin pin) {
    parked = true;
    task.park();
    try {
      Optional<RunOutcomes> outcomes = awaitGrant(pin);
      if (outcomes.isPresent()) {
        scheduler.resumed(outcomes.get(), this::reset);
      } else {
        giveUp(pin != Pin.NOTHING);
      }
    } finally {
      Grant next = offered.getAndSet(null);
      if (next != null && next.getFence() > task.fence()) {
        agent.runs().redelivered(List.of(next));
      }
    }
  }

  private void reset() {
    hasResumed = true;
    parked = false;
    woken = false;
    wanted = false;
    evicted = false;
    events.drainPermits();
  }

  /** Returns the new outcomes once the task has a grant and a slot again. */
  private Optional<RunOutcomes> awaitGrant(Pin pin) {
    long parkedNanos = agent.nanoTime();

    agent
        .cache()
        .add(this, pin, task.cacheSize.orElseThrow(), scheduler.historyBytes(), task.cacheBytes);
    boolean refused = false;
    try {
      if (scheduler.isClosed()) {
        wanted();
      }
      while (true) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(
            events, refused ? STALL_SECONDS : IDLE_SECONDS, TimeUnit.SECONDS)) {
          if (refused) {
            break;
          }
          agent.cache().age(this, pin);
          if (pin == Pin.BRANCH
              && scheduler.hasExpired(
                  TimeUnit.NANOSECONDS.toMillis(agent.nanoTime() - parkedNanos))) {
            evict();
          }
        }
        events.drainPermits();
        if (evicted || scheduler.isClosed()) {
          break;
        }
        if (!woken) {
          continue;
        }
        if (!takeSlot(pin)) {
          break;
        }
        woken = false;
        Optional<RunOutcomes> outcomes = claim(pin, parkedNanos);
        if (outcomes.isPresent()) {
          return outcomes;
        }
        refused = pin != Pin.CALL;
      }
    } catch (CaxtonException gone) {
      AgentLife.LOG.log(Level.DEBUG, "run " + task.taskId() + " was not resumed", gone);
    } finally {
      agent.cache().remove(this, pin);
    }
    return Optional.empty();
  }

  private boolean takeSlot(Pin pin) {
    Runnable waiter = events::release;
    long since = agent.nanoTime();
    RunningTasks slots = agent.runs();
    // A short history is cheap to replay.
    long patienceMillis = Math.min(1_000 * STALL_SECONDS, 50 + scheduler.historyBytes() / 5);
    slots.queueForSlot(waiter, pin == Pin.CALL);
    // A grant must not wait, because its lease and its timeout are running.
    while (slots.isQueued(waiter)
        && !evicted
        && !scheduler.isClosed()
        && offered.get() == null
        && pushed.getGrant().getFence() <= task.fence()
        && Math.min(agent.nanoTime() - since, slots.nanosSinceFreed())
            < TimeUnit.MILLISECONDS.toNanos(patienceMillis)) {
      boolean unused =
          Uninterruptibles.tryAcquireUninterruptibly(
              events, patienceMillis / 4, TimeUnit.MILLISECONDS);
    }
    if (evicted) {
      events.release();
    }
    return slots.leaveQueue(waiter);
  }

  private Optional<RunOutcomes> claim(Pin pin, long parkedNanos) {
    boolean held = false;
    try {
      agent.intake().withdrawCredit();
      long now = agent.nanoTime();
      boolean isPushed =
          pushed.getGrant().getFence() > task.fence() && now - parkedNanos < PUSH_NANOS_MAX;
      long sentNanos = isPushed ? parkedNanos : now;
      RunOutcomes outcomes = isPushed ? pushed : scheduler.resume(true);
      held =
          outcomes.hasGrant()
              && task.resume(outcomes.getGrant(), sentNanos, () -> agent.cache().remove(this, pin));
      return held ? Optional.of(outcomes) : Optional.empty();
    } finally {
      if (!held) {
        agent.runs().handlerEnded(task);
      }
    }
  }

  private void giveUp(boolean pinned) {
    scheduler.evict();
    if (agent.over()) {
      return;
    }
    if (woken || wanted) {
      scheduler.resume(false);
    } else if (pinned && evicted && !agent.closedToGrants()) {
      scheduler.resumeLater();
    }
  }
}
