package io.caxton.server.degrade;

import io.caxton.server.error.RefusedException;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.result.Result;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.Criticality;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import io.caxton.v1.Reply;
import io.caxton.v1.SubmitTasksRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * While the cluster is degraded and more critical work comes in, new work of low criticality is
 * stored one command at a time, with pauses between. Thread-safe.
 */
public final class LowLane {
  /** A critical command hardly notices so many before it. */
  private static final int TASKS_ADVISED = 32;

  /** Each pause is so many times as long as the command before it took. */
  private static final int PAUSE_FACTOR = 15;

  /** Below the time after which clients try again by themselves. */
  private static final long HELD_NANOS_MAX = 700_000_000;

  private static final long HELD_BYTES_MAX = 16 << 20;
  private static final long RETRY_MILLIS = 500;
  private static final long SEEN_NANOS_MAX = 200_000_000;
  private static final long RECENT_NANOS = 5_000_000_000L;

  private record Held(
      int bytes,
      long sinceNanos,
      Supplier<CompletableFuture<Result>> propose,
      CompletableFuture<Result> answer) {}

  private record Seen(State state, long nanos) {}

  private final BooleanSupplier degraded;
  private final Supplier<State> state;
  private final Executor replies;
  private volatile long criticalNanos = System.nanoTime() - RECENT_NANOS;
  private volatile boolean loaded;
  private volatile Optional<Seen> seen = Optional.empty();

  // Guarded by this.
  private final Deque<Held> held = new ArrayDeque<>();
  private long heldBytes;
  private boolean running;

  public LowLane(BooleanSupplier degraded, Supplier<State> state, Executor replies) {
    this.degraded = degraded;
    this.state = state;
    this.replies = replies;
  }

  /** Whether a client's command has to take this lane. */
  public boolean isFor(Command command) {
    if (!isWatching()) {
      if (seen.isPresent()) {
        seen = Optional.empty();
      }
      return false;
    }
    Criticality criticality = criticality(command);
    if (criticality == Criticality.CRITICALITY_NORMAL) {
      criticalNanos = System.nanoTime();
    }
    return criticality == Criticality.CRITICALITY_LOW
        && degraded.getAsBoolean()
        && hasCriticalWork();
  }

  /** Gives the result back. Tasks that are granted are work, too, though none may come in. */
  public Result noted(Command command, Result result) {
    if (command.hasClaimTasks() && isWatching()) {
      String fleet = command.getClaimTasks().getFleet();
      Map<String, Queue> queues = recent().queues(fleet);
      if (result.grantedTasks().stream().anyMatch(task -> !isLow(queues.get(task.getQueue())))
          && !isLowAgent(fleet, command.getClaimTasks().getAgentId())) {
        criticalNanos = System.nanoTime();
      }
    }
    return result;
  }

  /** Under load it looks out for critical work before the cluster is degraded. */
  void loaded(boolean now) {
    loaded = now;
  }

  private boolean isWatching() {
    return loaded || degraded.getAsBoolean();
  }

  /** Whether there is something that low work could give way to. */
  boolean hasCriticalWork() {
    return System.nanoTime() - criticalNanos < RECENT_NANOS;
  }

  /** False unless the cluster is degraded. */
  public boolean bringsLowWork(Command command) {
    return degraded.getAsBoolean() && criticality(command) == Criticality.CRITICALITY_LOW;
  }

  /** LOW, NORMAL for all above it, or unspecified for what brings no work. */
  private Criticality criticality(Command command) {
    return switch (command.getRequestCase()) {
      case SUBMIT_TASKS -> lowIf(isLow(command.getSubmitTasks()));
      case COMMIT ->
          lowIf(isLowAgent(command.getCommit().getFleet(), command.getCommit().getAgentId()));
      case APPEND_EVENTS ->
          lowIf(
              isLowAgent(
                  command.getAppendEvents().getFleet(), command.getAppendEvents().getAgentId()));
      case SEND_MESSAGES ->
          lowIf(
              isLowAgent(
                  command.getSendMessages().getFleet(), command.getSendMessages().getAgentId()));
      default -> Criticality.CRITICALITY_UNSPECIFIED;
    };
  }

  private static Criticality lowIf(boolean low) {
    return low ? Criticality.CRITICALITY_LOW : Criticality.CRITICALITY_NORMAL;
  }

  private boolean isLow(SubmitTasksRequest request) {
    Map<String, Queue> queues = recent().queues(request.getFleet());
    for (NewTask task : request.getTasksList()) {
      if (!isLow(queues.get(QueueDefaults.nameOf(task.getQueue())))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isLow(Queue queue) {
    return queue != null && queue.getCriticality() == Criticality.CRITICALITY_LOW;
  }

  /** Whether this agent is one of those that wait now. */
  public boolean holdsBack(String fleet, String agentId) {
    return degraded.getAsBoolean() && isLowAgent(fleet, agentId);
  }

  private boolean isLowAgent(String fleet, String agentId) {
    return isLowAgent(recent(), fleet, agentId) && isLowAgent(state.get(), fleet, agentId);
  }

  private static boolean isLowAgent(State view, String fleet, String agentId) {
    return view.agent(fleet, agentId)
        .filter(agent -> agent.getCriticality() == Criticality.CRITICALITY_LOW)
        .isPresent();
  }

  /** The newest state would cost every critical call a freeze. */
  private State recent() {
    long now = System.nanoTime();
    Seen last =
        seen.filter(one -> now - one.nanos < SEEN_NANOS_MAX)
            .orElseGet(() -> new Seen(state.get(), now));
    seen = Optional.of(last);
    return last.state;
  }

  /** Proposes it in its turn; OVERLOADED, which is definite, if that is long in coming. */
  public synchronized CompletableFuture<Result> enter(
      Command command, Supplier<CompletableFuture<Result>> propose) {
    if (heldBytes > HELD_BYTES_MAX) {
      return CompletableFuture.failedFuture(overloaded());
    }
    Held one =
        new Held(
            command.getSerializedSize(), System.nanoTime(), propose, new CompletableFuture<>());
    held.add(one);
    heldBytes += one.bytes;
    if (!running) {
      running = true;
      replies.execute(this::next);
    }
    return one.answer.thenApply(LowLane::withAdvice);
  }

  /** Whether commands come faster than this lane lets them through. */
  synchronized boolean isCrowded() {
    return held.size() > 1;
  }

  private synchronized Optional<Held> take() {
    Optional<Held> first = Optional.ofNullable(held.poll());
    running = first.isPresent();
    heldBytes -= first.map(Held::bytes).orElse(0);
    return first;
  }

  private void next() {
    for (Optional<Held> first = take(); first.isPresent(); first = take()) {
      if (System.nanoTime() - first.get().sinceNanos < HELD_NANOS_MAX) {
        propose(first.get());
        return;
      }
      first.get().answer.completeExceptionally(overloaded());
    }
  }

  private void propose(Held one) {
    long began = System.nanoTime();
    one.propose
        .get()
        .whenComplete(
            (result, failure) -> {
              long pause = Math.min(PAUSE_FACTOR * (System.nanoTime() - began), HELD_NANOS_MAX / 3);
              CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, replies)
                  .execute(this::next);
              if (failure == null) {
                one.answer.complete(result);
              } else {
                one.answer.completeExceptionally(failure);
              }
            });
  }

  private static Result withAdvice(Result result) {
    if (!result.reply().hasSubmitTasks()) {
      return result;
    }
    Reply.Builder reply = result.reply().toBuilder();
    reply.getSubmitTasksBuilder().setTasksAdvised(TASKS_ADVISED);
    return new Result(
        result.position(),
        result.replayed(),
        reply.build(),
        result.grantedTasks(),
        result.deliveredStreams(),
        result.effects());
  }

  private static RefusedException overloaded() {
    return RefusedException.retryLater(
        ErrorReason.OVERLOADED,
        "low-criticality work is being throttled in favor of more critical work, and "
            + "too many low-criticality requests are already waiting",
        RETRY_MILLIS);
  }
}
