package io.caxton.jepsen.sample;

import static io.caxton.jepsen.sample.Fields.BAD;
import static io.caxton.jepsen.sample.Fields.LONG_128;
import static io.caxton.jepsen.sample.Fields.LONG_256;
import static io.caxton.jepsen.sample.Fields.TOO_MUCH;
import static io.caxton.jepsen.sample.Fields.label;

import com.google.protobuf.ByteString;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.DeadFilter;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.ExtendTasksRequest;
import io.caxton.v1.Extension;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.NewTask;
import io.caxton.v1.PurgeDeadTasksRequest;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.Release;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.SettleLateResultRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TasksGrpc;
import java.util.Collections;
import java.util.List;

/** Six tasks, of which "good" is completed; another one is failed for good, and one given back. */
final class TaskSamples {
  static final String QUEUE = "work";

  /** Granted, and left to a commit. */
  static final String COMMITTED = "committed";

  private static final String GOOD = "good";
  private static final String DEAD = "dead";
  private static final String BACK = "back";

  private TaskSamples() {}

  static List<Sample<?>> of(Story story) {
    return List.of(
        submit(story),
        claim(story),
        extend(story),
        complete(story),
        fail(story),
        release(story),
        cancel(story),
        redrive(story),
        purgeDead(story),
        change(story),
        settle(story),
        execute(story));
  }

  private static Sample<?> execute(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getExecuteTaskMethod(),
            () ->
                ExecuteTaskRequest.newBuilder()
                    .setTask(NewTask.newBuilder().setQueue("unserved"))
                    .setWaitMillis(1))
        .malformed("task.queue", BAD)
        .malformed("wait_millis", 60_001);
  }

  private static NewTask.Builder task(String id) {
    return NewTask.newBuilder().setId(id).setQueue(QUEUE);
  }

  private static Sample<?> submit(Story story) {
    NewTask big = NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[700 << 10])).build();
    return new Sample<>(
            story,
            TasksGrpc.getSubmitTasksMethod(),
            () ->
                SubmitTasksRequest.newBuilder()
                    .addTasks(task(COMMITTED))
                    .addTasks(
                        task(GOOD)
                            .setPayload(ByteString.copyFromUtf8("payload"))
                            .setRetry(RetryPolicy.newBuilder().setAttemptsMax(3))
                            .addLabels(label("k")))
                    .addTasks(task(DEAD))
                    .addTasks(task(BACK))
                    // Only their call keeps these from being there twice.
                    .addTasks(task(""))
                    .addTasks(task("")))
        .list("tasks")
        .labels("tasks[1].")
        .malformed("tasks[1].id", BAD, LONG_256)
        .malformed("tasks[1].queue", BAD, LONG_128)
        .malformed("tasks[1].priority", 10, -1)
        .malformed("tasks[1].delay_millis", 31_536_000_001L, -1L)
        .malformed("tasks[1].attempt_timeout_millis", -1)
        .malformed("tasks[1].deadline_wall_millis", -1L)
        .malformed("tasks[1].lease_millis", 1)
        .malformed("tasks[1].retry.attempts_max", 1_000_001)
        .malformed("tasks[1].retry.backoff_initial_millis", 3_600_001)
        .malformed("tasks[1].retry.backoff_max_millis", 86_400_001)
        .malformed("tasks[1].retry.backoff_percent", 99, 1_001)
        .malformed("tasks[1].retry.jitter_percent", 101)
        .malformed("tasks[1].payload", TOO_MUCH)
        .malformed("tasks[1].ordering_key", BAD, LONG_128)
        .malformed("tasks[1].fairness_key", BAD, LONG_128)
        .malformed("tasks[1].capability", BAD, LONG_128, "name:")
        .malformed("tasks[1].start_timeout_millis", 31_536_000_001L)
        .malformed("tasks[1].total_timeout_millis", -1L)
        .malformed("request", request -> request.addAllTasks(Collections.nCopies(3, big)))
        .misfitItem(
            ErrorReason.ALREADY_EXISTS,
            "tasks[1]",
            // Without those that would be there once more.
            request -> request.removeTasks(5).removeTasks(4).getTasksBuilder(1).setPriority(5));
  }

  private static Sample<?> claim(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getClaimTasksMethod(),
            () ->
                ClaimTasksRequest.newBuilder()
                    .setAgentId(AgentSamples.GOOD)
                    .setEpoch(story.epoch())
                    .addQueues(QUEUE)
                    .setMaxTasks(4)
                    .setLeaseMillis(3_600_000))
        .malformed("max_tasks", 1_001, -1)
        .malformed("lease_millis", 499)
        .malformed("wait_millis", 60_001, -1)
        .malformed("queues[0]", BAD, LONG_128)
        .malformed("queues", request -> request.addAllQueues(Collections.nCopies(16, "q")));
  }

  /** The leases of tasks under way may be changed by their holder only. */
  private static Sample<?> ofHolder(Sample<?> sample, String item) {
    return sample
        .misfitItem(ErrorReason.LEASE_LOST, item + ".task_id", GOOD)
        .misfitItem(ErrorReason.NOT_FOUND, item + ".task_id", "unknown");
  }

  private static Sample<?> extend(Story story) {
    return ofHolder(
        new Sample<>(
                story,
                TasksGrpc.getExtendTasksMethod(),
                () ->
                    ExtendTasksRequest.newBuilder()
                        .setAgentId(AgentSamples.GOOD)
                        .setEpoch(story.epoch())
                        .addExtensions(
                            Extension.newBuilder().setTaskId(GOOD).setFence(story.fence(GOOD))))
            .list("extensions")
            .malformed("extensions[0].task_id", "")
            .malformed("extensions[0].lease_millis", 499, 3_600_001),
        "extensions[0]");
  }

  private static Sample<?> complete(Story story) {
    return ofHolder(
        new Sample<>(
                story,
                TasksGrpc.getCompleteTasksMethod(),
                () ->
                    CompleteTasksRequest.newBuilder()
                        .setAgentId(AgentSamples.GOOD)
                        .setEpoch(story.epoch())
                        .addCompletions(
                            Completion.newBuilder().setTaskId(GOOD).setFence(story.fence(GOOD)))
                        // A refused item beside the other.
                        .addCompletions(Completion.newBuilder().setTaskId(DEAD).setFence(1)))
            .list("completions")
            .malformed("completions[0].task_id", "")
            .malformed("completions[0].result", ByteString.copyFrom(new byte[(1 << 20) + 1])),
        "completions[0]");
  }

  private static Sample<?> fail(Story story) {
    return ofHolder(
        new Sample<>(
                story,
                TasksGrpc.getFailTasksMethod(),
                () ->
                    FailTasksRequest.newBuilder()
                        .setAgentId(AgentSamples.GOOD)
                        .setEpoch(story.epoch())
                        .addFailures(
                            Failure.newBuilder()
                                .setTaskId(DEAD)
                                .setFence(story.fence(DEAD))
                                .setMessage("on purpose")
                                .setFinal(true)))
            .list("failures")
            .malformed("failures[0].task_id", BAD)
            // Two bytes each: the bound is on bytes.
            .malformed("failures[0].message", "m".repeat(1_025), "é".repeat(513)),
        "failures[0]");
  }

  private static Sample<?> release(Story story) {
    return ofHolder(
        new Sample<>(
                story,
                TasksGrpc.getReleaseTasksMethod(),
                () ->
                    ReleaseTasksRequest.newBuilder()
                        .setAgentId(AgentSamples.GOOD)
                        .setEpoch(story.epoch())
                        .addReleases(
                            Release.newBuilder().setTaskId(BACK).setFence(story.fence(BACK))))
            .list("releases")
            .malformed("releases[0].task_id", LONG_256),
        "releases[0]");
  }

  private static Sample<?> cancel(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getCancelTasksMethod(),
            () -> CancelTasksRequest.newBuilder().addTaskIds(BACK).addTaskIds("unknown"))
        .list("task_ids")
        .malformed("task_ids[0]", "", BAD)
        .misfitItem(ErrorReason.NOT_FOUND, "task_ids[0]", "unknown");
  }

  private static Sample<?> redrive(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getRedriveTasksMethod(),
            () ->
                RedriveTasksRequest.newBuilder()
                    .setSelection(DeadSelection.newBuilder().addTaskIds(DEAD)))
        .malformed("selection.task_ids[0]", BAD, LONG_256)
        .misfitItem(ErrorReason.TASK_NOT_DEAD, "selection.task_ids[0]", GOOD)
        .misfitItem(ErrorReason.NOT_FOUND, "selection.task_ids[0]", "unknown");
  }

  private static Sample<?> purgeDead(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getPurgeDeadTasksMethod(),
            () ->
                PurgeDeadTasksRequest.newBuilder()
                    .setSelection(
                        DeadSelection.newBuilder()
                            .setFilter(DeadFilter.newBuilder().setQueue(QUEUE))))
        .malformed("selection.filter.queue", BAD)
        .malformed("selection.filter.id_prefix", LONG_256)
        .malformed("selection.filter.cause", BAD)
        .malformed("selection.filter.after_order", -1L)
        .malformed("selection.filter.tasks_max", 1_001);
  }

  private static Sample<?> change(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getChangeTasksMethod(),
            () ->
                ChangeTasksRequest.newBuilder()
                    .setFilter(TaskFilter.newBuilder().setQueue(QUEUE))
                    .setChange(TaskChange.TASK_CHANGE_PRIORITY)
                    .setPriority(1))
        .malformed("priority", 10);
  }

  private static Sample<?> settle(Story story) {
    return new Sample<>(
            story,
            TasksGrpc.getSettleLateResultMethod(),
            () -> SettleLateResultRequest.newBuilder().setTaskId(GOOD).setFence(1))
        .malformed("task_id", "", BAD)
        // There is the task, but no result is parked with it.
        .misfit(ErrorReason.NOT_FOUND, "task_id", GOOD);
  }
}
