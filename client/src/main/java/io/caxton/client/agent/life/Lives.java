package io.caxton.client.agent.life;

import io.caxton.client.AgentEpoch;
import io.caxton.client.Agents;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.StopReason;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetAgentResponse;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.Renewal;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * An agent through all its epochs. One that was lost, because the process or the network slept for
 * too long, is followed by the next. A newer instance is never driven out: then the agent ends.
 */
public final class Lives<L extends Life> {
  private static final long PAUSE_MIN_MILLIS = 100;
  private static final long PAUSE_MAX_MILLIS = 10_000;

  /** Of what is only said or asked at the end: it must not hold up the program. */
  private static final long LAST_WORD_MILLIS = 1_000;

  private final AgentConfig config;
  private final Function<Optional<L>, L> beginning;
  private final CompletableFuture<StopReason> stopped = new CompletableFuture<>();

  /** Done when the listener of {@link #stopped} has returned. */
  private final CompletableFuture<Void> told = new CompletableFuture<>();

  private volatile Optional<Thread> telling = Optional.empty();
  private volatile L now;
  private volatile boolean draining;
  private volatile boolean closing;

  /** While it comes back; interrupted to close it. */
  private volatile Optional<Thread> comingBack = Optional.empty();

  /**
   * Begins the first epoch; throws what its beginning throws.
   *
   * @param beginning gives the next one, of the one before if there was one
   */
  public Lives(AgentConfig config, Function<Optional<L>, L> beginning) {
    this.config = config;
    this.beginning = beginning;
    now = beginning.apply(Optional.empty());
    follow(now);
  }

  /** The newest. */
  public L now() {
    return now;
  }

  /** Waits for the next one while it comes back. */
  public L living() {
    while (now.agent().over() && !stopped.isDone() && !Thread.currentThread().isInterrupted()) {
      pause(PAUSE_MIN_MILLIS / 5);
    }
    return now;
  }

  public CompletableFuture<StopReason> stopped() {
    return stopped.copy();
  }

  public StopReason awaitStopped() {
    StopReason reason = stopped.join();
    return switch (reason.kind()) {
      case CLOSED, STALE_EPOCH -> reason;
      default ->
          throw new IllegalStateException(
              "agent " + config.id() + " has stopped, " + reason.kind() + ": " + reason.message());
    };
  }

  /** One that drains does not begin anew: nothing new is to be taken. */
  public void drain() {
    draining = true;
    if (now.isHandledBy(Thread.currentThread())) {
      Thread.ofVirtual().name("caxton-agent-draining-" + config.id()).start(now::drain);
    } else {
      now.drain();
    }
  }

  /** A handler that closes its own agent does not wait: the agent closes when it has returned. */
  public void close() {
    closing = true;
    if (now.isHandledBy(Thread.currentThread())) {
      Thread.ofVirtual().name("caxton-agent-closing-" + config.id()).start(now::close);
      return;
    }
    comingBack.ifPresent(Thread::interrupt);
    now.close();
    if (telling.equals(Optional.of(Thread.currentThread()))) {
      return;
    }
    try {
      told.get(2 * LAST_WORD_MILLIS + PAUSE_MIN_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException comesBack) {
      // Closed as soon as it is there.
    }
  }

  private void follow(L life) {
    life.agent()
        .stopped()
        .thenAccept(
            reason ->
                Thread.ofVirtual()
                    .name("caxton-agent-over-" + config.id())
                    .start(() -> over(life, reason)));
  }

  private void over(L life, StopReason reason) {
    life.abandon();
    switch (reason.kind()) {
      case AGENT_LOST -> {
        if (config.comesBack() && !draining && !closing) {
          comeBack(life, reason);
        } else {
          stop(reason);
        }
      }
      case STALE_EPOCH -> {
        lastWord(life.agent());
        stop(replaced(life.agent().identity()).orElse(reason));
      }
      case CLOSED, REFUSED, FAILED -> stop(reason);
    }
  }

  private void comeBack(L life, StopReason reason) {
    log(
        Level.WARNING,
        "lost its registration and is registering again with a new epoch: " + reason.message());
    comingBack = Optional.of(Thread.currentThread());
    long pauseMillis = PAUSE_MIN_MILLIS;
    boolean mayHaveBegun = false;
    while (!ending()) {
      try {
        Optional<StopReason> newer =
            newer(life.agent().identity(), mayHaveBegun, Duration.ofDays(1));
        if (newer.isPresent()) {
          stop(newer.get());
          return;
        }
        begun(beginning.apply(Optional.of(life)));
        return;
      } catch (RuntimeException | Error failed) {
        if (!passes(failed) && !ending()) {
          StopReason.Kind kind =
              failed instanceof CaxtonException ? StopReason.Kind.REFUSED : StopReason.Kind.FAILED;
          stop(new StopReason(kind, "could not recover: " + failed));
          return;
        }
        mayHaveBegun |=
            failed instanceof CaxtonException refusal
                && (!refusal.definite() || refusal.reason() == ErrorReason.AGENT_LOST);
        log(Level.WARNING, "could not recover yet and will retry: " + failed.getMessage());
      }
      pause(pauseMillis);
      pauseMillis = Math.min(2 * pauseMillis, PAUSE_MAX_MILLIS);
    }
    stop(new StopReason(StopReason.Kind.CLOSED, "closed"));
  }

  private boolean ending() {
    return closing || config.client().isClosed();
  }

  private void begun(L next) {
    now = next;
    follow(next);
    log(Level.INFO, "has recovered, in epoch " + next.agent().epoch());
    if (closing) {
      next.close();
    } else if (draining) {
      next.drain();
    }
  }

  /**
   * Cluster, network or the store of its state are away, too many come back at once, or it was lost
   * once more on its way back.
   */
  private static boolean passes(Throwable failed) {
    return failed instanceof UncheckedIOException
        || (failed instanceof CaxtonException refusal
            && (!refusal.definite()
                || isForNow(refusal.reason())
                || refusal.reason() == ErrorReason.AGENT_LOST
                || refusal.reason() == ErrorReason.LIMIT_REACHED
                || refusal.reason() == ErrorReason.RECOVERY_BUSY));
  }

  /** Of a refusal that says nothing of the request: the same may be accepted a little later. */
  public static boolean isForNow(ErrorReason reason) {
    return switch (reason) {
      case ERROR_REASON_UNSPECIFIED,
          NOT_LEADER,
          NO_QUORUM,
          NOT_READY,
          OVERLOADED,
          RATE_LIMITED,
          DISK_LOW,
          MEMORY_LOW,
          SESSION_EXPIRED ->
          true;
      default -> false;
    };
  }

  /** Who has replaced it, if that is known soon. */
  private Optional<StopReason> replaced(AgentEpoch mine) {
    try {
      return newer(mine, false, Duration.ofMillis(LAST_WORD_MILLIS));
    } catch (RuntimeException notKnown) {
      return Optional.empty();
    }
  }

  /**
   * Why the agent must not begin again; empty if no newer instance is registered.
   *
   * @param mayBeOurs a registration of this process had no answer or was lost again, so the newer
   *     one may be it
   */
  private Optional<StopReason> newer(AgentEpoch mine, boolean mayBeOurs, Duration atMost) {
    Agents agents = config.client().fleet(config.fleet()).agents();
    GetAgentResponse found;
    try {
      found =
          CaxtonException.join(
              agents
                  .get(mine.agentId(), ReadOptions.getDefaultInstance())
                  .orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS));
    } catch (CaxtonException refusal) {
      if (refusal.reason() == ErrorReason.NOT_FOUND) {
        return Optional.empty();
      }
      throw refusal;
    }
    boolean ours =
        mayBeOurs && found.getAgent().getInstance().equals(config.registration().getInstance());
    if (ours || found.getAgent().getEpoch() <= mine.epoch()) {
      return Optional.empty();
    }
    return Optional.of(
        new StopReason(
            StopReason.Kind.STALE_EPOCH,
            "another instance, \""
                + found.getAgent().getInstance()
                + "\", has registered under this id, in epoch "
                + found.getAgent().getEpoch()
                + " after "
                + mine.epoch()
                + ". Give each concurrently running process its own agent id"));
  }

  /**
   * So that the cluster knows that both ran at once: what this one held was not its tasks' fault.
   */
  private void lastWord(AgentLife life) {
    try {
      life.agents()
          .renew(
              Renewal.newBuilder()
                  .setAgentId(life.id())
                  .setEpoch(life.epoch())
                  .addAllHeldGrants(life.heldAtEnd())
                  .build())
          .get(LAST_WORD_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException refusedAsExpected) {
      // It is heard all the same.
    }
  }

  private void stop(StopReason reason) {
    now.last();
    telling = Optional.of(Thread.currentThread());
    if (!stopped.complete(reason)) {
      return;
    }
    if (reason.kind() != StopReason.Kind.CLOSED) {
      log(Level.WARNING, "has stopped, " + reason.kind() + ": " + reason.message());
    }
    try {
      config.onStopped().accept(reason);
    } finally {
      told.complete(null);
    }
  }

  private void log(Level level, String what) {
    AgentLife.LOG.log(level, "agent " + config.id() + " " + what);
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
