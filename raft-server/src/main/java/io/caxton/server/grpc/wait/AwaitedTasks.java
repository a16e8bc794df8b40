package io.caxton.server.grpc.wait;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.view.State;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.Task;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Callers who wait for tasks to end; leader only. Thread-safe. */
public final class AwaitedTasks {
  private static final int WAIT_MILLIS_DEFAULT = 30_000;

  private record Key(String fleet, String taskId) {}

  /**
   * One caller. {@code ended} completes with true when the task ends, and with false when the wait
   * is over.
   */
  private record Waiter(Key key, CompletableFuture<Boolean> ended) {}

  private static final ReadOptions LINEARIZABLE = ReadOptions.getDefaultInstance();

  private final Map<Key, Set<Waiter>> waiters = new HashMap<>();

  private final BiFunction<String, String, Optional<GetTaskResponse>> applied;
  private final LazyTimeouts timeouts = new LazyTimeouts();
  private final LongSupplier proposedTick;
  private final String selfId;

  /**
   * @param applied reads a task from this node's state, without a read barrier
   */
  public AwaitedTasks(
      BiFunction<String, String, Optional<GetTaskResponse>> applied,
      LongSupplier proposedTick,
      String selfId) {
    this.applied = applied;
    this.proposedTick = proposedTick;
    this.selfId = selfId;
  }

  /** Responds when the task has ended. It listens before it reads, so that no end is missed. */
  public CompletableFuture<AwaitTaskResponse> await(
      AwaitTaskRequest request, Reads reads, Runnable requireLeader) {
    requireLeader.run();
    Reads.check(request);
    long sinceTick = proposedTick.getAsLong();
    Waiter waiter = listen(request.getFleet(), request.getTaskId(), request.getWaitMillis());
    Supplier<CompletableFuture<AwaitTaskResponse>> atEnd =
        () ->
            waiter.ended.thenCompose(
                ended ->
                    (ended
                            ? endedAfter(waiter.key, sinceTick)
                            : Optional.<AwaitTaskResponse>empty())
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> read(request, reads)));
    boolean unfinished =
        applied
            .apply(waiter.key.fleet, waiter.key.taskId)
            .filter(known -> known.getTask().getFinishedTick() == 0)
            .isPresent();
    try {
      // A node that lost its leadership just before listen() would never wake this caller.
      requireLeader.run();
    } catch (RefusedException notLeader) {
      waiter.ended.completeExceptionally(notLeader);
    }
    return (unfinished
            ? atEnd.get()
            : read(request, reads)
                .thenCompose(
                    now ->
                        now.getTask().getFinishedTick() == 0
                            ? atEnd.get()
                            : CompletableFuture.completedFuture(now)))
        .whenComplete((answer, failure) -> forget(waiter));
  }

  /**
   * A record that this node proposed after the call arrived, and then committed, proves what a read
   * barrier would.
   */
  private Optional<AwaitTaskResponse> endedAfter(Key key, long tick) {
    return applied
        .apply(key.fleet, key.taskId)
        .filter(known -> known.getTask().getFinishedTick() > tick)
        .map(
            known ->
                response(known.getInfo().toBuilder().setNodeId(selfId).build(), known.getTask()));
  }

  private static CompletableFuture<AwaitTaskResponse> read(AwaitTaskRequest request, Reads reads) {
    return reads
        .state(LINEARIZABLE)
        .thenApply(state -> response(reads.info(state, LINEARIZABLE), task(state, request)));
  }

  private static AwaitTaskResponse response(ReadInfo info, Task task) {
    return AwaitTaskResponse.newBuilder()
        .setInfo(info)
        .setTask(task.getPayload().isEmpty() ? task : task.toBuilder().clearPayload().build())
        .build();
  }

  private static Task task(State state, AwaitTaskRequest request) {
    return state
        .taskRow(request.getFleet(), request.getTaskId())
        .map(task -> TaskContent.withoutPayload(state.fleet(request.getFleet()), task))
        .orElseThrow(() -> RefusedException.notFound("task", request.getTaskId()));
  }

  private Waiter listen(String fleet, String taskId, int waitMillis) {
    Waiter waiter = new Waiter(new Key(Fleets.nameOf(fleet), taskId), new CompletableFuture<>());
    synchronized (this) {
      waiters.computeIfAbsent(waiter.key, key -> new LinkedHashSet<>()).add(waiter);
    }
    timeouts.add(waiter.ended, waitMillis == 0 ? WAIT_MILLIS_DEFAULT : waitMillis);
    return waiter;
  }

  private synchronized void forget(Waiter waiter) {
    waiter.ended.complete(false);
    Set<Waiter> others = waiters.get(waiter.key);
    if (others != null && others.remove(waiter) && others.isEmpty()) {
      waiters.remove(waiter.key);
    }
  }

  /** The task ended; never called on the apply thread. */
  public void ended(String fleet, String taskId) {
    Set<Waiter> done;
    synchronized (this) {
      done = waiters.isEmpty() ? null : waiters.remove(new Key(fleet, taskId));
    }
    if (done != null) {
      done.forEach(waiter -> waiter.ended.complete(true));
    }
  }

  /** This node does not lead any more: the callers ask the next leader. */
  public void refuseAll() {
    Map<Key, Set<Waiter>> all;
    synchronized (this) {
      all = new HashMap<>(waiters);
      waiters.clear();
    }
    RefusedException cause = RefusedException.notLeader(Optional.empty(), Optional.empty());
    all.values().forEach(set -> set.forEach(waiter -> waiter.ended.completeExceptionally(cause)));
  }
}
