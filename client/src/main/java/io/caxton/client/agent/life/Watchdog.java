package io.caxton.client.agent.life;

import io.caxton.client.agent.StopReason;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Looks at all leases: renews, extends, and interrupts in time. Every few milliseconds while the
 * agent holds a task, else seldom: a process may have thousands of agents.
 */
final class Watchdog {
  /** A new stream delivers what was lost at its start; later answers cannot be that old. */
  private static final long REDELIVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long BUSY_MILLIS = 10;
  private static final long BUSY_MILLIS_MAX = 250;
  private static final long IDLE_MILLIS_MAX = 500;
  private static final int IDLE_LOOKS_IN_A_LEASE = 30;

  /** Of all agents of the process together: more would leave its network threads no time. */
  private static final int LOOKS_PER_MILLI = 4;

  private static final AtomicInteger LIVING = new AtomicInteger();

  private final AgentLife agent;
  private final AtomicBoolean soon = new AtomicBoolean();

  Watchdog(AgentLife agent) {
    this.agent = agent;
    LIVING.incrementAndGet();
    agent.stopped().thenRun(LIVING::decrementAndGet);
  }

  static long idleMillis(long leaseMillis) {
    return Math.clamp(leaseMillis / IDLE_LOOKS_IN_A_LEASE, BUSY_MILLIS, IDLE_MILLIS_MAX);
  }

  /** From now on until the agent holds nothing. Any thread. */
  void watchClosely() {
    if (!soon.get() && soon.compareAndSet(false, true)) {
      agent.later(
          Math.clamp(LIVING.get() / LOOKS_PER_MILLI, BUSY_MILLIS, BUSY_MILLIS_MAX),
          this::tickClosely);
    }
  }

  private void tickClosely() {
    soon.set(false);
    tick();
    if (agent.runs().held() > 0) {
      watchClosely();
    }
  }

  void tick() {
    if (agent.config().client().isClosed()) {
      agent.stop(new StopReason(StopReason.Kind.CLOSED, "its client was closed"));
      return;
    }
    try {
      look(agent.nanoTime());
    } catch (RuntimeException bug) {
      // An agent nobody watches must not go on.
      agent.stop(new StopReason(StopReason.Kind.REFUSED, "the watchdog failed: " + bug));
    }
  }

  private void look(long now) {
    agent.renewals().sendIfDue(now);
    boolean agentInDoubt = agent.lease().over(now);
    for (RunningTask run : agent.runs().all()) {
      if (agentInDoubt || run.lease().over(now)) {
        if (run.stop(RunningTask.Stop.EXPIRED)) {
          agent.counters().interrupted.increment();
        }
      } else {
        run.extendIfDue(now);
      }
    }
    agent.intake().giveCredit(true);
    agent.runs().forgetSettledBefore(answersUnderWaySince(now));
  }

  private long answersUnderWaySince(long now) {
    long since = agent.renewals().sentNanos().orElse(now);
    long opened = agent.intake().openedNanos();
    boolean streamIsNew = now - opened < REDELIVERY_NANOS;
    return streamIsNew && opened - since < 0 ? opened : since;
  }
}
