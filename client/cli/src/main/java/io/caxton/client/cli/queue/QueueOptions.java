package io.caxton.client.cli.queue;

import io.caxton.client.cli.call.RetryOptions;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.v1.Criticality;
import io.caxton.v1.Queue;
import io.caxton.v1.RetryPolicy;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The settings that {@code queue put} and {@code queue update} accept. */
final class QueueOptions {
  @Option(
      names = "--lease",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "How long an agent may hold a task without extending its lease, from 500ms to 1h. The"
              + " attempt fails when the lease expires (built-in value: 30s).")
  private Duration lease = Duration.ZERO;

  @Option(
      names = "--retention",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "How long finished tasks are retained, with their results, recorded effects and streamed"
              + " output (built-in value: 1h).")
  private Duration retention = Duration.ZERO;

  @Option(
      names = "--retention-tasks",
      paramLabel = "N",
      description = "The maximum number of finished tasks to retain (built-in value: 100000).")
  private int retentionTasks;

  @Option(
      names = "--keep-payload",
      description =
          "Keep each task's payload (its input) for as long as the finished task is retained. By"
              + " default, the payload is deleted when the task completes or is cancelled.")
  private Boolean keepPayload;

  @Option(
      names = "--dead-retention",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long dead-lettered tasks are retained (built-in value: 7d).")
  private Duration deadRetention = Duration.ZERO;

  @Option(
      names = "--dead-tasks-max",
      paramLabel = "N",
      description =
          "The maximum number of dead-lettered tasks to retain (built-in value: no limit).")
  private int deadTasksMax;

  @Option(
      names = "--tasks-max",
      paramLabel = "N",
      description =
          "The maximum number of unfinished tasks in the queue. Further submissions are rejected"
              + " (built-in value: 10000000).")
  private int tasksMax;

  @Option(
      names = "--running-max",
      paramLabel = "N",
      description =
          "The maximum number of the queue's tasks that run concurrently, across all agents"
              + " (built-in value: 0, which means no limit).")
  private Integer runningMax;

  @Option(
      names = "--running-max-per-key",
      paramLabel = "N",
      description =
          "The maximum number of tasks with the same fairness key that run concurrently, across all"
              + " agents. Tasks without a fairness key are exempt (built-in value: 0, which means"
              + " no limit).")
  private Integer runningMaxPerKey;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Start at most N task attempts per --rate-period, across all agents. The limit is a token"
              + " bucket that allows a burst of N (built-in value: 0, which means no limit).")
  private Integer rate;

  @Option(
      names = "--rate-period",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "The period to which the --rate limit applies, up to 1d (built-in value: 1s).")
  private Duration ratePeriod = Duration.ZERO;

  /** As it is typed. */
  enum Level {
    LOW,
    NORMAL,
    HIGH
  }

  @Option(
      names = "--criticality",
      paramLabel = "LEVEL",
      description =
          "How important the queue is: low, normal or high. Tasks in a low queue do not start while"
              + " the cluster is overloaded or short of disk space (built-in value: normal).")
  private Level criticality;

  @Mixin private RetryOptions retry;

  /** Overwrites the settings that were given, and keeps the others. */
  Queue applyTo(Queue.Builder queue) {
    // Merging skips fields that are 0, which these options have only when they are omitted.
    queue.mergeFrom(
        Queue.newBuilder()
            .setLeaseMillis(Range.millis("--lease", lease, Duration.ofHours(1)))
            .setRetentionMillis(retention.toMillis())
            .setRetentionTasks(retentionTasks)
            .setTasksMax(tasksMax)
            .setDeadRetentionMillis(deadRetention.toMillis())
            .setDeadTasksMax(deadTasksMax)
            .setRatePeriodMillis(Range.millis("--rate-period", ratePeriod, Duration.ofDays(1)))
            .build());
    Optional.ofNullable(keepPayload).ifPresent(queue::setKeepPayload);
    Optional.ofNullable(runningMax).ifPresent(queue::setRunningMax);
    Optional.ofNullable(runningMaxPerKey).ifPresent(queue::setRunningMaxPerKey);
    Optional.ofNullable(rate).ifPresent(queue::setRateTasks);
    if (criticality != null) {
      queue.setCriticality(Criticality.valueOf("CRITICALITY_" + criticality));
    }
    retry.given().ifPresent(queue::mergeRetry);
    RetryOptions.check(queue.getRetry());
    if (queue.getRetry().equals(RetryPolicy.getDefaultInstance())) {
      queue.clearRetry();
    }
    if (queue.getRateTasks() == 0) {
      if (rate == null && !ratePeriod.isZero()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--rate-period has no effect without --rate",
            "Add --rate, or omit --rate-period.");
      }
      queue.clearRatePeriodMillis();
    } else if (queue.getRatePeriodMillis() == 0) {
      queue.setRatePeriodMillis(1_000);
    }
    return queue.build();
  }
}
