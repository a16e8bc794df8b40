package io.caxton.client.agent.life;

import io.caxton.v1.Grant;
import io.caxton.v1.HeldGrant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;

/** The grants that an agent holds, and the slots that their handlers run in. */
final class RunningTasks {
  /** The stream can fall behind the renewals. */
  private static final long STREAM_LAG_NANOS = Duration.ofMinutes(1).toNanos();

  /** This often, new tasks get a moment to take a slot, so that looping runs cannot starve them. */
  private static final long YIELD_EVERY_NANOS = Duration.ofMillis(250).toNanos();

  private static final long YIELD_MILLIS = 100;

  private final AgentLife agent;

  /** Of the epoch before, if handlers of it did not heed their interrupt so far. */
  private final Optional<RunningTasks> before;

  /** From the grant until its report is answered: what the agent lists as held. */
  private final Map<GrantKey, RunningTask> held = new ConcurrentHashMap<>();

  /**
   * Grants settled lately, and when: an answer that was under way meanwhile may still deliver them
   * again.
   */
  private final Map<GrantKey, Long> settled = new ConcurrentHashMap<>();

  // Guarded by this.
  /** Grants whose handlers have not ended, started or not. */
  private int open;

  /** Handlers that run; at most the concurrency, plus resumed calls. */
  private int running;

  /** Tasks that the current stream may still send. */
  private int creditGiven;

  /** Open grants without a free slot: only redelivered ones can be too many. */
  private final Deque<RunningTask> waiting = new ArrayDeque<>();

  /** Woken handlers, which get a slot before new tasks do. */
  private final SequencedSet<Runnable> resuming = new LinkedHashSet<>();

  private long freedNanos;
  private long yieldedNanos;

  RunningTasks(AgentLife agent, Optional<RunningTasks> before) {
    this.agent = agent;
    this.before = before;
    freedNanos = agent.nanoTime();
    yieldedNanos = freedNanos;
  }

  boolean isAtWork() {
    return running() > 0;
  }

  /** Handlers that may run: never more at once than configured, whichever epoch began them. */
  private int places() {
    return agent.config().concurrency() - before.map(RunningTasks::running).orElse(0);
  }

  /** Grants as they come from the stream against credit. */
  void granted(List<Grant> grants) {
    // The grants count as open first, or the watchdog could offer their slots a second time.
    grants.forEach(this::take);
    synchronized (this) {
      creditGiven -= grants.size();
    }
  }

  /**
   * Nobody here knows how long it was on its way: its lease counts from a moment when it cannot
   * have been made yet. One that is nearly over by that count starts when an extension is accepted.
   */
  private void take(Grant grant) {
    if (agent.cache().offer(grant)) {
      return;
    }
    RunningTask run = new RunningTask(agent, grant, agent.renewals().lastBefore(grant.getFence()));
    if (!run.lease().nearlyOver(agent.nanoTime())) {
      if (hold(run)) {
        ready(run);
      }
      return;
    }
    RunningTask doubtful = new RunningTask(agent, grant, agent.nanoTime());
    if (hold(doubtful)) {
      readyOnceExtended(doubtful);
    }
  }

  /**
   * Grants that were lost on the way. Nobody here knows how much of their lease is left, so they
   * start only when an extension is accepted.
   */
  void redelivered(List<Grant> grants) {
    for (Grant grant : grants) {
      RunningTask run = new RunningTask(agent, grant, agent.nanoTime());
      run.aheadOfStream = true;
      if (!agent.cache().offer(grant) && hold(run)) {
        agent.counters().redelivered.increment();
        readyOnceExtended(run);
      }
    }
  }

  private void readyOnceExtended(RunningTask run) {
    long sentNanos = agent.nanoTime();
    agent
        .granted()
        .extend(run.grant(), Duration.ZERO)
        .whenComplete(
            (millis, failure) -> {
              if (failure == null) {
                run.lease().accepted(sentNanos, millis);
                ready(run);
              } else {
                // If it is still ours it is delivered once more.
                held.remove(run.key());
                freed();
              }
            });
  }

  /** Asks for a slot for a handler that is about to resume. {@link #handlerEnded} returns it. */
  synchronized void queueForSlot(Runnable waiter, boolean beyondLimit) {
    if ((open >= places() || !resuming.isEmpty()) && !beyondLimit) {
      resuming.add(waiter);
    } else {
      open++;
      running++;
    }
  }

  synchronized boolean isQueued(Runnable waiter) {
    return resuming.contains(waiter);
  }

  /** Returns whether the waiter has got its slot. */
  synchronized boolean leaveQueue(Runnable waiter) {
    if (resuming.contains(waiter)) {
      resuming.addFirst(waiter);
      handOver();
    }
    return !resuming.remove(waiter);
  }

  synchronized long nanosSinceFreed() {
    return agent.nanoTime() - freedNanos;
  }

  /** Whether so many slots are free that other runs will hardly take them all soon. */
  synchronized boolean hasSpareSlots() {
    return 2 * open < places();
  }

  private boolean hold(RunningTask run) {
    return hold(run, 1);
  }

  private boolean hold(RunningTask run, int slots) {
    if (agent.over() || agent.lease().over(agent.nanoTime())) {
      return false;
    }
    // The lock keeps the stream from offering the slot of a grant that a renewal is delivering.
    synchronized (this) {
      if (settled.containsKey(run.key()) || held.putIfAbsent(run.key(), run) != null) {
        return false;
      }
      open += slots;
    }
    agent.watchdog().watchClosely();
    return true;
  }

  boolean holdGrant(RunningTask run) {
    return hold(run, 0);
  }

  private void ready(RunningTask run) {
    synchronized (this) {
      if (running >= agent.config().concurrency()) {
        waiting.add(run);
        return;
      }
      running++;
    }
    run.start();
  }

  /** A slot is free; the grant stays held until its report is answered. */
  void handlerEnded(RunningTask run) {
    RunningTask next;
    synchronized (this) {
      running--;
      next = running < agent.config().concurrency() ? waiting.poll() : null;
      if (next != null) {
        running++;
      }
    }
    freed();
    if (next != null) {
      next.start();
    }
  }

  private void freed() {
    boolean yields;
    synchronized (this) {
      open--;
      freedNanos = agent.nanoTime();
      yields = !resuming.isEmpty() && freedNanos - yieldedNanos > YIELD_EVERY_NANOS;
      if (yields) {
        yieldedNanos = freedNanos;
      } else {
        handOver();
      }
    }
    agent.intake().giveCredit(yields);
    if (yields) {
      agent.later(YIELD_MILLIS, this::handOver);
    }
  }

  private synchronized void handOver() {
    if (open < places() && !resuming.isEmpty()) {
      open++;
      running++;
      resuming.removeFirst().run();
    }
  }

  void settled(RunningTask run) {
    settled.put(run.key(), agent.nanoTime() + (run.aheadOfStream ? STREAM_LAG_NANOS : 0));
    held.remove(run.key());
    synchronized (this) {
      notifyAll();
    }
  }

  /** The cluster says that this grant is no longer valid. */
  void lost(GrantKey key) {
    RunningTask run = held.get(key);
    // A suspension ends the grant too, and is no reason to stop.
    if (run == null || run.isSuspending() || !run.key().equals(key)) {
      return;
    }
    run.stop(RunningTask.Stop.ABANDON);
    boolean neverStarted;
    synchronized (this) {
      neverStarted = waiting.remove(run);
    }
    if (neverStarted) {

      freed();
      AttemptEnds.lost(agent, run);
    }
  }

  void giveBackAll() {
    held.values().forEach(run -> run.stop(RunningTask.Stop.GIVE_BACK));
  }

  void abandonAll() {
    held.values().forEach(run -> run.stop(RunningTask.Stop.ABANDON));
    synchronized (this) {
      waiting.clear();
      notifyAll();
    }
  }

  Collection<RunningTask> all() {
    return held.values();
  }

  List<HeldGrant> heldGrants() {
    List<HeldGrant> list = new ArrayList<>();
    held.keySet().forEach(key -> list.add(key.held()));
    return list;
  }

  /** Forgets settled grants that no answer under way can deliver any more. */
  void forgetSettledBefore(long nanos) {
    settled.values().removeIf(at -> at - nanos < 0);
  }

  /** The credit that a new stream starts with. */
  synchronized int creditOfNewStream() {
    creditGiven = Math.max(0, places() - open);
    return creditGiven;
  }

  /** Credit to give now, which then counts as given; 0 if it is not worth a message yet. */
  synchronized int takeCredit(boolean everyOne) {
    int owed = places() - open - creditGiven;
    boolean worth = everyOne || open == 0 || 4 * owed >= agent.config().concurrency();
    if (owed <= 0 || !worth) {
      return 0;
    }
    creditGiven += owed;
    return owed;
  }

  synchronized int takeExcessCredit() {
    int excess = Math.max(0, Math.min(creditGiven, open + creditGiven - places()));
    creditGiven -= excess;
    return excess;
  }

  /** Also those that an earlier epoch began. */
  int running() {
    int earlier = before.map(RunningTasks::running).orElse(0);
    synchronized (this) {
      return earlier + running;
    }
  }

  int held() {
    return held.size();
  }

  void awaitEmpty(long millis) {
    long endNanos = System.nanoTime() + millis * 1_000_000;
    synchronized (this) {
      try {
        long leftMillis = millis;
        while (!held.isEmpty() && !agent.over() && leftMillis > 0) {
          wait(leftMillis);
          leftMillis = (endNanos - System.nanoTime()) / 1_000_000;
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
