package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.v1.DeleteQueueRequest;
import io.caxton.v1.GetQueueRequest;
import io.caxton.v1.GetQueueResponse;
import io.caxton.v1.GetQueueStatsRequest;
import io.caxton.v1.GetQueueStatsResponse;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListQueuesResponse;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.PurgeQueueResponse;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutQueueResponse;
import io.caxton.v1.Queue;
import io.caxton.v1.QueueStats;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SteerQueueRequest;
import io.caxton.v1.SteerQueueResponse;
import io.caxton.v1.TasksGrpc;
import java.util.concurrent.CompletableFuture;

/** The queues of one fleet: their defaults, how they are steered, and totals. */
public final class Queues {
  private final Calls calls;
  private final String fleet;

  Queues(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** Replaces all settings of a queue. Fields that are 0 return to their built-in values. */
  public CompletableFuture<Queue> put(Queue queue) {
    return send(PutQueueRequest.newBuilder().setQueue(queue).build());
  }

  /**
   * Replaces the settings only if the queue has this revision, and fails with REVISION_MISMATCH
   * otherwise. Revision 0 means that the queue must not exist. Requires feature level 8.
   */
  public CompletableFuture<Queue> put(Queue queue, long expectedRevision) {
    return send(
        PutQueueRequest.newBuilder().setQueue(queue).setExpectedRevision(expectedRevision).build());
  }

  private CompletableFuture<Queue> send(PutQueueRequest request) {
    return calls
        .mutate(
            TasksGrpc.getPutQueueMethod(),
            call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
            0)
        .thenApply(PutQueueResponse::getQueue);
  }

  /**
   * The name and settings of a queue without its counters, in the form that {@code put} accepts.
   */
  public static Queue settings(Queue queue) {
    Queue.Builder settings =
        Queue.newBuilder()
            .setName(queue.getName())
            .setLeaseMillis(queue.getLeaseMillis())
            .setRetentionMillis(queue.getRetentionMillis())
            .setRetentionTasks(queue.getRetentionTasks())
            .setTasksMax(queue.getTasksMax())
            .setRunningMax(queue.getRunningMax())
            .setRunningMaxPerKey(queue.getRunningMaxPerKey())
            .setRateTasks(queue.getRateTasks())
            .setRatePeriodMillis(queue.getRatePeriodMillis())
            .setDeadRetentionMillis(queue.getDeadRetentionMillis())
            .setDeadTasksMax(queue.getDeadTasksMax())
            .setKeepPayload(queue.getKeepPayload())
            .setCriticalityValue(queue.getCriticalityValue());
    if (queue.hasRetry()) {
      settings.setRetry(queue.getRetry());
    }
    return settings.build();
  }

  /** Grants of the queue stop until {@link #resume}; it takes new tasks, and claims wait. */
  public CompletableFuture<Queue> pause(String name) {
    return steer(SteerQueueRequest.newBuilder().setQueue(name).setPaused(true));
  }

  /** The queue takes no new tasks until {@link #resume}; what it has goes on. */
  public CompletableFuture<Queue> drain(String name) {
    return steer(SteerQueueRequest.newBuilder().setQueue(name).setDraining(true));
  }

  /** Ends a pause and a drain. */
  public CompletableFuture<Queue> resume(String name) {
    return steer(SteerQueueRequest.newBuilder().setQueue(name).setPaused(false).setDraining(false));
  }

  private CompletableFuture<Queue> steer(SteerQueueRequest.Builder request) {
    SteerQueueRequest without = request.setFleet(fleet).build();
    return calls
        .mutate(
            TasksGrpc.getSteerQueueMethod(), call -> without.toBuilder().setCall(call).build(), 0)
        .thenApply(SteerQueueResponse::getQueue);
  }

  /** Removes up to 1 000 pending tasks for good; the answer says how many are left. */
  public CompletableFuture<PurgeQueueResponse> purge(String name, int tasksMax) {
    return calls.mutate(
        TasksGrpc.getPurgeQueueMethod(),
        call ->
            PurgeQueueRequest.newBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setQueue(name)
                .setTasksMax(tasksMax)
                .build(),
        0);
  }

  /**
   * Removes the queue with its defaults, its totals and all that has ended in it. Refused with
   * IN_USE while tasks wait or run in it.
   */
  public CompletableFuture<Void> delete(String name) {
    return calls
        .mutate(
            TasksGrpc.getDeleteQueueMethod(),
            call ->
                DeleteQueueRequest.newBuilder()
                    .setCall(call)
                    .setFleet(fleet)
                    .setQueue(name)
                    .build(),
            0)
        .thenCompose(
            response ->
                response.getLeft() == 0 ? CompletableFuture.completedFuture(null) : delete(name));
  }

  /** What is in the queue, by state and age; the node goes through all its tasks for it. */
  public CompletableFuture<QueueStats> stats(String name, ReadOptions read) {
    return calls
        .read(
            TasksGrpc.getGetQueueStatsMethod(),
            GetQueueStatsRequest.newBuilder().setFleet(fleet).setName(name).setRead(read).build(),
            read)
        .thenApply(GetQueueStatsResponse::getStats);
  }

  /** The queue with its defaults and totals. Fails with NOT_FOUND if there is none of this name. */
  public CompletableFuture<GetQueueResponse> get(String name, ReadOptions read) {
    return calls.read(
        TasksGrpc.getGetQueueMethod(),
        GetQueueRequest.newBuilder().setFleet(fleet).setName(name).setRead(read).build(),
        read);
  }

  /** One page; the fleet in the request is set by this call. */
  public CompletableFuture<ListQueuesResponse> list(ListQueuesRequest request) {
    return calls.read(
        TasksGrpc.getListQueuesMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }
}
