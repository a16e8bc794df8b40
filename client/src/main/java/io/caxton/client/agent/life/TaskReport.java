package io.caxton.client.agent.life;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.RetryRequests;
import io.caxton.v1.Continuation;
import io.caxton.v1.Failure;
import io.caxton.v1.Grant;
import io.caxton.v1.TaskState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells the cluster how a handler ended, until it is answered. Telling it again under another call
 * is harmless: the fence lets only one report through.
 */
public final class TaskReport {
  static final long PAUSE_MILLIS = 100;
  private static final int MESSAGE_BYTES_MAX = 1_024;
  private static final int CAUSES_MAX = 10;
  private static final int TRACEBACK_BYTES_MAX = 4_096;

  /** As long as the largest margin by which a handler is stopped ahead of its lease's end. */
  static final Duration PROBE = Duration.ofSeconds(2);

  private final AgentLife agent;
  private final RunningTask run;
  private HandlerOutcome.Told outcome;
  private boolean repeated;
  private boolean timedOut;

  TaskReport(AgentLife agent, RunningTask run, HandlerOutcome.Told outcome) {
    this.agent = agent;
    this.run = run;
    this.outcome = outcome;
  }

  void send() {
    GrantedTasks granted = agent.granted();
    Grant grant = run.grant();
    switch (outcome) {
      case HandlerOutcome.Completed c -> on(complete(c.result()), this::completed);
      case HandlerOutcome.Failed f ->
          on(granted.fail(failure(f)), state -> AttemptEnds.failed(agent, run, f.message(), state));
      case HandlerOutcome.GivenBack g ->
          on(
              g.delay().isZero()
                  ? granted.release(grant)
                  : granted.release(
                      grant, g.delay(), g.undecryptable() && agent.intake().reportsChanges()),
              state -> AttemptEnds.released(agent, run, g.reason(), state));
      case HandlerOutcome.Expired e -> on(granted.extend(grant, PROBE), this::probed);
    }
  }

  private Failure failure(HandlerOutcome.Failed failed) {
    return Failure.newBuilder()
        .setTaskId(run.taskId())
        .setFence(run.fence())
        .setMessage(failed.message())
        .setFinal(failed.last())
        // On the wire, zero asks for the backoff.
        .setDelayMillis(
            failed
                .delay()
                .map(delay -> Math.max(1, delay.plusNanos(999_999).toMillis()))
                .orElse(0L))
        .setTraceback(agent.intake().reportsChanges() ? failed.traceback() : "")
        .addAllEntries(agent.intake().reportsChanges() ? failed.entries() : List.of())
        .build();
  }

  private CompletableFuture<TaskState> complete(ByteString result) {
    return agent.granted().complete(run.grant(), result, run.document(), continuation());
  }

  private Optional<Continuation> continuation() {
    return run.live().flatMap(live -> live.ending().continuation());
  }

  private void sendInstead(HandlerOutcome.Told other) {
    outcome = other;
    send();
  }

  /**
   * The cluster shortens an extension only at the task's timeout. Such a grant is held until the
   * cluster ends it and charges the attempt, because a release would restart the task indefinitely.
   */
  private void probed(int leaseMillis) {
    if (leaseMillis >= PROBE.toMillis()) {
      sendInstead(new HandlerOutcome.GivenBack("the lease could not be renewed in time"));
      return;
    }
    if (!timedOut) {
      timedOut = true;
      warnUnlessListening("attempt " + run.attempt() + " timed out");
    }
    agent.later(leaseMillis + PAUSE_MILLIS, this::send);
  }

  private void warnUnlessListening(String problem) {
    if (agent.config().onAttemptEnd().isEmpty()) {
      run.warn(problem);
    }
  }

  private <T> void on(CompletableFuture<T> call, Consumer<T> accepted) {
    call.whenComplete(
        (response, failure) -> {
          if (failure == null) {
            accepted.accept(response);
          } else if (failure instanceof CaxtonException refusal) {
            refused(refusal);
          } else {
            lost();
          }
        });
  }

  /**
   * The result of a grant that is lost: the task's policy decides whether it is taken, parked or
   * refused. Said once; completes when it is answered, in whatever way.
   */
  CompletableFuture<Void> sendLate() {
    HandlerOutcome.Completed late = (HandlerOutcome.Completed) outcome;
    return complete(late.result())
        .handle(
            (state, failure) -> {
              completed(state);
              return null;
            });
  }

  private void completed(TaskState state) {
    if (state == TaskState.TASK_STATE_COMPLETED || (state != null && continuation().isPresent())) {
      AttemptEnds.completed(agent, run);
    } else {
      lost();
    }
  }

  private void lost() {
    AttemptEnds.lost(agent, run);
  }

  private void refused(CaxtonException refusal) {
    if (agent.endsWith(refusal)) {
      lost();
      return;
    }
    switch (refusal.reason()) {
      case TASK_FINISHED -> {
        String completed = TaskState.TASK_STATE_COMPLETED.name();
        if (repeated
            && outcome instanceof HandlerOutcome.Completed
            && refusal.details().getOrDefault("state", completed).equals(completed)) {
          AttemptEnds.completed(agent, run); // By the report before, whose answer was lost.
        } else {
          lost();
        }
      }
      case LEASE_LOST, NOT_FOUND -> lost();
      case INVALID_ARGUMENT -> {
        if (outcome instanceof HandlerOutcome.Completed) {
          String message = cut("result refused: " + refusal.getMessage());
          warnUnlessListening(message);
          sendInstead(new HandlerOutcome.Failed(message, true));
        } else {
          lost();
        }
      }
      case REVISION_MISMATCH ->
          sendInstead(new HandlerOutcome.Failed(cut(refusal.getMessage()), false));
      case UNSUPPORTED -> sendWithoutDelay();
      default -> again();
    }
  }

  private void sendWithoutDelay() {
    String problem = "the cluster accepts a retry delay only after all its nodes are upgraded, so ";
    switch (outcome) {
      case HandlerOutcome.Completed c when continuation().isPresent() ->
          sendInstead(
              new HandlerOutcome.Failed(
                  "continueAsNew needs a cluster at feature level 12", false));
      case HandlerOutcome.Completed c when run.document().isPresent() ->
          sendInstead(
              new HandlerOutcome.Failed(
                  "the cluster accepts documents only after all its nodes are upgraded", false));
      case HandlerOutcome.Failed f when f.delay().isPresent() -> {
        run.warn(problem + "the task's own backoff applies");
        sendInstead(new HandlerOutcome.Failed(f.message(), false));
      }
      case HandlerOutcome.GivenBack g when !g.delay().isZero() -> {
        run.warn(problem + "this agent holds the task during the delay");
        releaseAt(agent.nanoTime() + g.delay().toNanos(), g.reason());
      }
      default -> again();
    }
  }

  /** An immediate release would run the handler in a tight loop. */
  private void releaseAt(long dueNanos, String reason) {
    long now = agent.nanoTime();
    boolean leaseEnds = run.lease().over(now + TimeUnit.MILLISECONDS.toNanos(2 * PAUSE_MILLIS));
    if (now - dueNanos >= 0 || leaseEnds || agent.closedToGrants()) {
      sendInstead(new HandlerOutcome.GivenBack(reason));
    } else {
      agent.later(PAUSE_MILLIS, () -> releaseAt(dueNanos, reason));
    }
  }

  private void again() {
    if (agent.over() || run.lease().over(agent.nanoTime())) {
      lost();
    } else {
      repeated = true;
      agent.later(PAUSE_MILLIS, this::send);
    }
  }

  /** What a handler threw and its root cause, cut to what the cluster takes. */
  public static String message(Throwable thrown) {
    try {
      String text = thrown.toString();
      Throwable root = thrown;
      for (int i = 0; i < CAUSES_MAX && root.getCause() != null; i++) {
        root = root.getCause();
      }
      boolean named = text.contains(Objects.requireNonNullElse(root.getMessage(), root.toString()));
      return cut(named || thrown.getCause() == null ? text : text + "; caused by " + root);
    } catch (RuntimeException | Error unreadable) {
      return thrown.getClass().getName();
    }
  }

  /** Returns what the cluster is told about a handler's exception. */
  static HandlerOutcome.Told outcomeOf(Throwable thrown, Optional<LiveRun> live) {
    String message = message(thrown);
    Optional<RetryAfter> retry = RetryRequests.in(thrown);
    return retry.isPresent() && !retry.get().charged()
        ? new HandlerOutcome.GivenBack(
            message, retry.get().delay(), RetryRequests.unreadable(thrown).isPresent())
        : new HandlerOutcome.Failed(
            message,
            thrown instanceof FinalFailure,
            retry.map(RetryAfter::delay),
            cut(traceback(thrown), TRACEBACK_BYTES_MAX),
            live.map(run -> run.ending().failedEntries(thrown)).orElse(List.of()));
  }

  private static String traceback(Throwable thrown) {
    try {
      return thrown instanceof OperationFailed failed && !failed.traceback().isEmpty()
          ? failed.traceback()
          : Throwables.getStackTraceAsString(thrown);
    } catch (RuntimeException | Error unreadable) {
      return "";
    }
  }

  private static String cut(String whole) {
    return cut(whole, MESSAGE_BYTES_MAX);
  }

  private static String cut(String whole, int bytesMax) {
    String text = whole;
    while (text.getBytes(StandardCharsets.UTF_8).length > bytesMax) {
      text = text.substring(0, Math.min(text.length() - 1, bytesMax));
    }
    return text;
  }
}
