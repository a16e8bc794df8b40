package io.caxton.client.agent.life;

import io.caxton.client.AgentEpoch;
import io.caxton.client.Agents;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.client.agent.AgentStats;
import io.caxton.client.agent.StopReason;
import io.caxton.client.agent.effect.RunLine;
import io.caxton.v1.Agent;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.HeldGrant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One epoch of an agent: registered, it takes tasks and runs their handlers, until it is closed or
 * the cluster says that it is over. What comes after that is for {@link Lives} to decide.
 */
public final class AgentLife implements Life {
  /** Of all that happens to agents; programs configure it by this name. */
  public static final System.Logger LOG = System.getLogger("io.caxton.client.agent");

  private static final long LEAVE_MILLIS = 2_000;

  private final AgentConfig config;
  private final TaskWork work;
  private final AgentEpoch identity;
  private final Agents agents;
  private final GrantedTasks granted;
  private final AtomicReference<RunLine> line = new AtomicReference<>();
  private final Lease lease;
  private final RunningTasks runs;
  private final RunCache cache = new RunCache(this);
  private final Renewals renewals;
  private final GrantIntake intake;
  private final Watchdog watchdog;
  private final ScheduledThreadPoolExecutor timer;
  private final ThreadPoolExecutor aside;
  private final CompletableFuture<StopReason> stopped = new CompletableFuture<>();
  private final AtomicBoolean draining = new AtomicBoolean();
  private volatile OptionalLong graceBegunNanos = OptionalLong.empty();
  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile boolean leaving;
  private volatile List<HeldGrant> heldAtEnd = List.of();

  private AgentLife(
      AgentConfig config,
      TaskWork work,
      Agent registered,
      long sentNanos,
      Optional<AgentLife> before) {
    this.config = config;
    this.work = work;
    identity = AgentEpoch.of(registered);
    agents = config.client().fleet(config.fleet()).agents();
    granted = config.client().fleet(config.fleet()).tasks().of(identity);
    lease = new Lease(sentNanos, registered.getLeaseMillis());
    runs = new RunningTasks(this, before.map(AgentLife::runs).filter(RunningTasks::isAtWork));
    renewals = new Renewals(this, sentNanos, registered.getRegisteredPosition());
    intake = new GrantIntake(this);
    watchdog = new Watchdog(this);
    // Its thread ends when idle, so it can still stop handlers after the agent has stopped.
    aside =
        new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this::timerThread);
    timer = new ScheduledThreadPoolExecutor(1, this::timerThread);
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private Thread timerThread(Runnable run) {
    Thread thread = new Thread(run, "caxton-agent-" + config.id());
    thread.setDaemon(true);
    return thread;
  }

  /** Registers and takes tasks. */
  public static AgentLife start(AgentConfig config, TaskWork work, Optional<AgentLife> before) {
    before.map(earlier -> earlier.line.get()).ifPresent(RunLine::awaitReports);
    long sentNanos = config.clock().nanoTime();
    Agent registered = CaxtonException.join(config.register());
    AgentLife agent = begin(config, work, registered, sentNanos, before);
    agent.open();
    return agent;
  }

  /**
   * Keeps the lease of an agent that is registered already; it takes nothing before {@link #open}.
   *
   * @param sentNanos when the registration was sent
   * @param before whose handlers may still be at work: they take up places
   */
  public static AgentLife begin(
      AgentConfig config,
      TaskWork work,
      Agent registered,
      long sentNanos,
      Optional<AgentLife> before) {
    AgentLife agent = new AgentLife(config, work, registered, sentNanos, before);
    long idleMillis = Watchdog.idleMillis(registered.getLeaseMillis());
    agent.timer.scheduleWithFixedDelay(
        agent.watchdog::tick, idleMillis, idleMillis, TimeUnit.MILLISECONDS);
    CarrierWatchdog.watchUntil(agent.stopped());
    return agent;
  }

  public void open() {
    if (!config.queues().isEmpty()) {
      intake.open();
    }
  }

  @Override
  public AgentLife agent() {
    return this;
  }

  @Override
  public boolean isHandledBy(Thread thread) {
    return runs.all().stream().anyMatch(run -> run.isHandledBy(thread));
  }

  public String id() {
    return identity.agentId();
  }

  public long epoch() {
    return identity.epoch();
  }

  public AgentStats stats() {
    return counters().stats(runs.running(), runs.held());
  }

  /** Completes when the epoch is over. */
  CompletableFuture<StopReason> stopped() {
    return stopped.copy();
  }

  @Override
  public void drain() {
    if (draining.compareAndSet(false, true)) {
      intake.close();
      cache.recallCalls();
      agents.drain(identity);
      cache.evictAll();
      cache.refresh();
    }
  }

  @Override
  public void close() {
    if (!closing.compareAndSet(false, true)) {
      return;
    }
    if (!stopped.isDone()) {
      drain();
      graceBegunNanos = OptionalLong.of(nanoTime());
      runs.awaitEmpty(config.closeGrace().toMillis());
      runs.giveBackAll();
      runs.awaitEmpty(LEAVE_MILLIS);
      work.beforeLeaving();
      leave();
    }
    stop(new StopReason(StopReason.Kind.CLOSED, "closed"));
  }

  OptionalLong graceLeftMillis() {
    if (!draining.get()) {
      return OptionalLong.empty();
    }
    long now = nanoTime();
    return OptionalLong.of(
        config.closeGrace().minusNanos(now - graceBegunNanos.orElse(now)).toMillis());
  }

  private void leave() {
    leaving = true;
    Future<?> left = agents.deregister(identity);
    try {
      left.get(LEAVE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException notAnswered) {
      // The lease ends by itself.
    }
  }

  /**
   * Looks at a refusal of any of the agent's calls: if it says that this epoch is over, the agent
   * stops.
   */
  public boolean endsWith(CaxtonException refusal) {
    StopReason.Kind kind =
        switch (refusal.reason()) {
          case STALE_EPOCH -> StopReason.Kind.STALE_EPOCH;
          case AGENT_LOST -> StopReason.Kind.AGENT_LOST;
          case UNAUTHENTICATED -> StopReason.Kind.REFUSED;
          default -> null;
        };
    if (kind == null) {
      return false;
    }
    // While it leaves, other calls under way hear of its own deregistration.
    if (!leaving) {
      String advice = kind == StopReason.Kind.REFUSED ? ". " + refusal.advice() : "";
      stop(new StopReason(kind, refusal.getMessage() + advice));
    }
    return true;
  }

  /** Nothing this epoch does can succeed; one that the cluster has forgotten is lost. */
  public void forgotten(CaxtonException refusal) {
    boolean unknown = refusal.reason() == ErrorReason.NOT_FOUND;
    stop(
        new StopReason(
            unknown ? StopReason.Kind.AGENT_LOST : StopReason.Kind.REFUSED, refusal.getMessage()));
  }

  /** Ends this epoch, unless it is over. */
  public void stop(StopReason reason) {
    heldAtEnd = over() ? heldAtEnd : runs.heldGrants();
    if (stopped.complete(reason)) {
      timer.shutdown();
      intake.close();
      runs.abandonAll();
      cache.evictAll();
    }
  }

  @Override
  public void abandon() {
    stop(new StopReason(StopReason.Kind.CLOSED, "the agent is starting a new recovery"));
  }

  /** What it worked on when its epoch ended. */
  List<HeldGrant> heldAtEnd() {
    return heldAtEnd;
  }

  public boolean over() {
    return stopped.isDone();
  }

  /** True when it takes no new grants. */
  boolean closedToGrants() {
    return draining.get() || over();
  }

  public void later(long millis, Runnable run) {
    try {
      timer.schedule(() -> orStop(run), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopping) {
      // Nothing of a stopped agent is done later.
    }
  }

  /**
   * Runs work that takes a run's lock. Leases depend on the timer and the network threads, so those
   * must not wait for a handler.
   */
  void aside(Runnable run) {
    aside.execute(() -> orStop(run));
  }

  /** Logs on a new thread, because the program's log handler may block. */
  public void warn(String problem) {
    Thread.startVirtualThread(() -> LOG.log(System.Logger.Level.WARNING, problem));
  }

  /** The timer would swallow it, and an agent without this part would seem to live. */
  private void orStop(Runnable part) {
    try {
      part.run();
    } catch (RuntimeException | Error bug) {
      stop(
          new StopReason(StopReason.Kind.FAILED, "an internal thread of the agent failed: " + bug));
    }
  }

  public AgentConfig config() {
    return config;
  }

  TaskWork work() {
    return work;
  }

  public AgentEpoch identity() {
    return identity;
  }

  Agents agents() {
    return agents;
  }

  /** How its handlers' runs reach the cluster. */
  public RunLine line() {
    return line.updateAndGet(
        known ->
            known != null
                ? known
                : new RunLine(
                    config().client().fleet(config().fleet()),
                    identity(),
                    this::isForNow,
                    config.client()::isClosed));
  }

  private boolean isForNow(CaxtonException failure) {
    return !endsWith(failure)
        && !over()
        && !config().client().isClosed()
        && (!failure.definite() || Lives.isForNow(failure.reason()));
  }

  GrantedTasks granted() {
    return granted;
  }

  public Lease lease() {
    return lease;
  }

  Counters counters() {
    return config.counters();
  }

  RunningTasks runs() {
    return runs;
  }

  RunCache cache() {
    return cache;
  }

  Watchdog watchdog() {
    return watchdog;
  }

  Renewals renewals() {
    return renewals;
  }

  GrantIntake intake() {
    return intake;
  }

  public long nanoTime() {
    return config.clock().nanoTime();
  }
}
