package io.caxton.jepsen.sample;

import static io.caxton.jepsen.sample.Fields.BAD;
import static io.caxton.jepsen.sample.Fields.LONG_128;

import io.caxton.v1.DeleteQueueRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.SteerQueueRequest;
import io.caxton.v1.TasksGrpc;
import java.util.List;

final class QueueSamples {
  private static final String GOOD = "good";

  private QueueSamples() {}

  static List<Sample<?>> begin(Story story) {
    return List.of(
        new Sample<>(
                story,
                TasksGrpc.getPutQueueMethod(),
                () ->
                    PutQueueRequest.newBuilder()
                        .setQueue(
                            Queue.newBuilder()
                                .setName(GOOD)
                                .setRetry(RetryPolicy.newBuilder().setAttemptsMax(3))))
            .malformed("queue", request -> request.clearQueue())
            .malformed("queue.name", BAD, LONG_128)
            .malformed("queue.lease_millis", 499)
            .malformed("queue.retention_millis", -1L)
            .malformed("queue.retry.attempts_max", 1_000_001)
            .malformed("queue.retry.backoff_percent", 99)
            .malformed("queue.submitted_total", 7L)
            .malformed("queue.running_max", -1)
            .malformed("queue.running_max_per_key", -1)
            .malformed("queue.rate_tasks", 1_000_001)
            .malformed("queue.rate_period_millis", 5)
            .malformed("queue.dead_retention_millis", -1L)
            .malformed("queue.dead_tasks_max", 1_000_001),
        new Sample<>(
                story,
                TasksGrpc.getSteerQueueMethod(),
                () -> SteerQueueRequest.newBuilder().setQueue(GOOD).setPaused(false))
            .malformed("queue", BAD, LONG_128)
            .misfit(ErrorReason.NOT_FOUND, "queue", "nobody"));
  }

  static List<Sample<?>> end(Story story) {
    return List.of(
        new Sample<>(
                story,
                TasksGrpc.getPurgeQueueMethod(),
                () -> PurgeQueueRequest.newBuilder().setQueue(GOOD))
            .malformed("queue", BAD)
            .malformed("tasks_max", 1_001)
            .misfit(ErrorReason.NOT_FOUND, "queue", "nobody"),
        new Sample<>(
                story,
                TasksGrpc.getDeleteQueueMethod(),
                () -> DeleteQueueRequest.newBuilder().setQueue(GOOD))
            .malformed("queue", "", BAD)
            .misfit(ErrorReason.NOT_FOUND, "queue", "nobody")
            .misfit(ErrorReason.IN_USE, "queue", TaskSamples.QUEUE));
  }
}
