package io.caxton.client.agent.life;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.Suspended;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.RetryRequests;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.store.References;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.client.trace.LogContext;
import io.caxton.client.trace.TraceParent;
import io.caxton.client.trace.TracedRun;
import io.caxton.text.Envelope;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.Grant;
import io.caxton.v1.Label;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** A task's handler and its grant. A cached handler gets a new grant after each suspension. */
public final class RunningTask implements TaskContext {
  /** Why the handler was told to stop; only rises. */
  enum Stop {
    NO,
    /** The agent closes: the task is given back, if it is still ours. */
    GIVE_BACK,
    /** The lease ran out by this process's clock: the attempt may have timed out. */
    EXPIRED,
    /** The cluster said that the grant or the agent is over: only a result may still be welcome. */
    ABANDON
  }

  private static final long STOP_WARNING_MILLIS = 30_000;

  final AgentLife agent;

  /** The grant came in a response, and the stream may deliver it as well. */
  volatile boolean aheadOfStream;

  private volatile Grant grant;
  private volatile GrantKey key;
  private volatile Lease lease;

  /** Empty unless the handler may stay in memory while its run is suspended. */
  volatile OptionalInt cacheSize = OptionalInt.empty();

  volatile long cacheBytes;

  /** The handler has no slot, and nothing to report if it ends. */
  private volatile boolean parked;

  private final AtomicBoolean extending = new AtomicBoolean();

  /**
   * The threads that renew leases take this lock and never the task's own monitor, which a handler
   * can hold for seconds while it loads classes or waits for a carrier thread.
   */
  private final Object stopLock = new Object();

  // Written under stopLock.
  private volatile Thread handler;
  private volatile boolean ended;
  private volatile Stop stop = Stop.NO;

  // Written under this.
  private volatile Optional<RunHost> host = Optional.empty();
  private String runId;

  private volatile ByteString payload;

  private volatile Optional<DocumentWrite> document = Optional.empty();

  RunningTask(AgentLife agent, Grant grant, long countedFromNanos) {
    this.agent = agent;
    this.grant = grant;
    runId = grant.getRunId();
    key = GrantKey.of(grant);
    lease = new Lease(countedFromNanos, grant.getLeaseMillis());
  }

  Grant grant() {
    return grant;
  }

  GrantKey key() {
    return key;
  }

  Lease lease() {
    return lease;
  }

  /** Gives up the slot and the grant, which a suspension has ended. */
  void park() {
    parked = true;
    AttemptEnds.parked(agent, this);
    agent.runs().handlerEnded(this);
  }

  /** Takes a new grant for a reserved slot. Returns false if the agent has ended. */
  boolean resume(Grant next, long sentNanos, Runnable onHeld) {

    lease = new Lease(sentNanos, next.getLeaseMillis());
    key = GrantKey.of(next);
    aheadOfStream = true;
    if (!agent.runs().holdGrant(this)) {
      return false;
    }
    grant = grant.toBuilder().mergeFrom(next).build();
    onHeld.run();
    parked = false;
    return true;
  }

  boolean isSuspending() {
    return live().filter(run -> run.scheduler().isSuspended()).isPresent();
  }

  void start() {

    Thread thread =
        Thread.ofVirtual().name("caxton-task-" + grant.getTaskId()).unstarted(this::work);
    synchronized (stopLock) {
      handler = thread;
    }
    thread.start();
  }

  boolean isHandledBy(Thread thread) {
    return handler == thread && !ended;
  }

  private void work() {
    HandlerOutcome outcome = handle();
    Stop how;
    synchronized (stopLock) {
      ended = true;
      how = stop;
    }
    // What interrupted the handler is not meant for the report.
    Thread.interrupted();
    if (parked) {
      return;
    }
    if (how == Stop.ABANDON && outcome instanceof HandlerOutcome.Completed late && !agent.over()) {
      // Its slot stays taken meanwhile: else this very agent might be given the task again.
      new TaskReport(agent, this, late).sendLate().thenRun(() -> agent.runs().handlerEnded(this));
      return;
    }
    agent.runs().handlerEnded(this);
    switch (outcome) {
      case HandlerOutcome.Settled settled -> AttemptEnds.completed(agent, this);
      case HandlerOutcome.Released released ->
          AttemptEnds.released(agent, this, released.reason(), TaskState.TASK_STATE_PENDING);
      case HandlerOutcome.Told told when how == Stop.ABANDON -> AttemptEnds.lost(agent, this);
      case HandlerOutcome.Told told -> new TaskReport(agent, this, told).send();
    }
  }

  private HandlerOutcome handle() {
    if (cancelled()) {
      return stopped();
    }
    try (CurrentTrace.Scope trace =
            CurrentTrace.OF_PROGRAM.enter(grant.getTraceparent(), grant.getTracestate());
        CurrentTrace.Scope logs = LogContext.enter(taskId())) {
      Envelopes envelopes = new Envelopes(references().codec());
      envelopes.require(grant.getPayload());
      envelopes.require(grant.getProgressBytes());
      if (Envelope.isIn(grant.getPayload())) {
        payload(); // Only its object shows whether the key is right.
      }
      return agent.work().on(this);
    } catch (Suspended waits) {
      return live().filter(LiveRun::isReleased).isPresent()
          ? new HandlerOutcome.Released(waits.getMessage())
          : new HandlerOutcome.GivenBack(waits.getMessage());
    } catch (Throwable thrown) {
      RetryRequests.unreadable(thrown).ifPresent(this::warn);

      // Handlers wrap an interrupt in all kinds of exceptions, including FinalFailure.
      HandlerOutcome outcome = cancelled() ? stopped() : TaskReport.outcomeOf(thrown, live());
      return outcome instanceof HandlerOutcome.GivenBack back
              && back.delay().isZero()
              && live().filter(LiveRun::wasBlocked).isPresent()
          ? new HandlerOutcome.GivenBack(back.reason(), Duration.ofMillis(1), back.undecryptable())
          : outcome;
    }
  }

  TracedRun traced() {
    return new TracedRun(
        agent.config().fleet(),
        grant.getQueue(),
        taskId(),
        new TraceParent(grant.getTraceparent(), grant.getTracestate()));
  }

  private HandlerOutcome stopped() {
    return expired()
        ? new HandlerOutcome.Expired()
        : new HandlerOutcome.GivenBack("the agent is stopping");
  }

  /** Tells the handler to stop; gives whether that is news to it. */
  boolean stop(Stop how) {
    boolean news = interrupt(how);
    if (news) {
      live().ifPresent(run -> agent.aside(run.scheduler()::stop));
    }
    return news;
  }

  private boolean interrupt(Stop how) {
    synchronized (stopLock) {
      if (ended || stop.compareTo(how) >= 0) {
        return false;
      }
      boolean first = stop == Stop.NO;
      stop = how;
      if (handler != null && first) {
        handler.interrupt();
        agent.later(STOP_WARNING_MILLIS, this::warnIfRunning);
      }
      return first && handler != null;
    }
  }

  private void warnIfRunning() {
    if (!ended) {
      warn(
          "its handler has not returned "
              + STOP_WARNING_MILLIS / 1_000
              + " s after being interrupted, and still occupies a concurrency slot");
    }
  }

  void warn(String problem) {
    agent.warn("agent " + agent.id() + ", task " + taskId() + ": " + problem);
  }

  /** Extends the lease when it is time to, one request at a time. */
  void extendIfDue(long nowNanos) {
    if (stop != Stop.ABANDON && lease.due(nowNanos) && extending.compareAndSet(false, true)) {
      var unused = askForLease(Duration.ZERO, "");
    }
  }

  private CompletableFuture<Boolean> askForLease(Duration length, String progress) {
    long sentNanos = agent.nanoTime();
    Grant asked = grant;
    return agent
        .granted()
        .extend(asked, length, progress)
        .handle((millis, failure) -> extended(asked, sentNanos, millis, failure));
  }

  private boolean extended(Grant asked, long sentNanos, Integer millis, Throwable failure) {
    extending.set(false);
    if (failure == null) {
      lease.accepted(sentNanos, millis);
      return true;
    }
    notExtended(asked, failure);
    return false;
  }

  private void notExtended(Grant asked, Throwable failure) {
    if (failure instanceof CaxtonException refusal && !agent.endsWith(refusal)) {
      switch (refusal.reason()) {
        case LEASE_LOST, TASK_FINISHED, NOT_FOUND -> agent.runs().lost(GrantKey.of(asked));
        default -> {}
      }
    }
  }

  @Override
  public boolean extend(Duration length) {
    return extend(length, "");
  }

  @Override
  public boolean extend(Duration length, String progress) {
    return askForLease(length, progress).join();
  }

  /** The refusal of an extension says what became of the task; a renewal only that it is lost. */
  @Override
  public boolean taskCancelled() {
    return cancelled()
        && agent
            .granted()
            .extend(grant, Duration.ZERO)
            .handle((millis, failure) -> saysCancelled(failure))
            .join();
  }

  private static boolean saysCancelled(Throwable failure) {
    return failure instanceof CaxtonException refusal
        && TaskState.TASK_STATE_CANCELLED.name().equals(refusal.details().get("state"));
  }

  @Override
  public String taskId() {
    return grant.getTaskId();
  }

  @Override
  public String queue() {
    return grant.getQueue();
  }

  @Override
  public int attempt() {
    return grant.getAttempt();
  }

  @Override
  public long fence() {
    return grant.getFence();
  }

  @Override
  public ByteString payload() {
    if (payload == null) {
      payload = references().load(grant.getPayload());
    }
    return payload;
  }

  References references() {
    return agent.config().client().references();
  }

  @Override
  public synchronized Run recorded() {
    if (host.isEmpty()) {
      host = Optional.of(new RunHost(agent, this, runId, handler));
      agent.cache().register(taskId(), host.get());
    }
    return host.get().run;
  }

  /** Calls the handler; each call has a run of its own, once it asks for it. */
  public <T> T handling(Callable<T> call) throws Exception {
    synchronized (this) {
      runId = live().map(LiveRun::runId).orElse(runId);
      host = Optional.empty();
      document = Optional.empty();
    }
    try {
      T result = LiveRun.around(call, this::live);
      awaitTimeout();
      return result;
    } finally {
      host.ifPresent(own -> agent.cache().unregister(taskId(), own));
    }
  }

  /**
   * A handler is interrupted shortly before its timeout, and may then return incomplete work.
   * Waiting for the timeout makes that a late result, to which the task's late-results policy
   * applies.
   */
  private void awaitTimeout() throws InterruptedException {
    long probeMillis = TaskReport.PROBE.toMillis();
    while (expired()) {
      Thread.interrupted();
      try {
        int leftMillis =
            agent.granted().extend(grant, TaskReport.PROBE).get(probeMillis, TimeUnit.MILLISECONDS);
        if (leftMillis >= probeMillis) {
          return;
        }
        Thread.sleep(leftMillis + TaskReport.PAUSE_MILLIS);
      } catch (ExecutionException rejected) {
        notExtended(grant, rejected.getCause());
        return;
      } catch (TimeoutException outage) {
        return;
      }
    }
  }

  private boolean expired() {
    // The lock ensures that the interrupt has been delivered too.
    synchronized (stopLock) {
      return stop == Stop.EXPIRED;
    }
  }

  Optional<LiveRun> live() {
    return host.map(own -> own.run);
  }

  @Override
  public String progress() {
    return grant.getProgress();
  }

  @Override
  public String compensatesTaskId() {
    return grant.getCompensatesTaskId();
  }

  @Override
  public List<Label> labels() {
    return grant.getLabelsList();
  }

  @Override
  public String orderingKey() {
    return grant.getOrderingKey();
  }

  @Override
  public String fairnessKey() {
    return grant.getFairnessKey();
  }

  @Override
  public void writeOnCompletion(DocumentWrite write) {
    document = Optional.of(references().slim(write));
  }

  /** The write that must be committed together with the result. */
  public Optional<DocumentWrite> document() {
    return document;
  }

  @Override
  public String traceparent() {
    return grant.getTraceparent();
  }

  @Override
  public String tracestate() {
    return grant.getTracestate();
  }

  @Override
  public Duration timeLeft() {
    long now = agent.nanoTime();
    long left = Math.min(lease.leftNanos(now), agent.lease().leftNanos(now));
    return cancelled() || left < 0 ? Duration.ZERO : Duration.ofNanos(left);
  }

  @Override
  public boolean cancelled() {
    return stop != Stop.NO;
  }
}
