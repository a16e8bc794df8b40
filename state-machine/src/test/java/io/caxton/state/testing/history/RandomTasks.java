package io.caxton.state.testing.history;

import com.google.protobuf.ByteString;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.Agent;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.ExtendTasksRequest;
import io.caxton.v1.Extension;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.NewTask;
import io.caxton.v1.Release;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import java.util.Random;

/** The part of a random history that is about tasks and their grants. */
final class RandomTasks {
  private final Random random;
  private final RandomHistory history;

  RandomTasks(Random random, RandomHistory history) {
    this.random = random;
    this.history = history;
  }

  void submit(Command.Builder command) {
    SubmitTasksRequest.Builder request =
        SubmitTasksRequest.newBuilder().setCall(history.call()).setFleet(history.fleet());
    int tasks = 1 + random.nextInt(4);
    for (int i = 0; i < tasks; i++) {
      NewTask.Builder task =
          NewTask.newBuilder()
              .setQueue(history.queueName())
              .setPayload(ByteString.copyFromUtf8("payload " + random.nextInt(3)))
              .setPriority(random.nextInt(10));
      if (random.nextInt(4) == 0) {
        String id = history.taskId();
        request.addTasks(NewTask.newBuilder().setId(id).setPayload(ByteString.copyFromUtf8(id)));
        continue;
      }
      if (random.nextBoolean()) {
        task.setId(history.taskId());
      }
      if (random.nextInt(6) == 0) {
        task.setCompensation(history.sagas().compensation());
      }
      if (random.nextInt(4) == 0) {
        task.setDelayMillis(random.nextInt(2_000));
      }
      if (random.nextInt(4) == 0) {
        task.setDeadlineWallMillis(history.wallMillis() + random.nextInt(3_000));
      }
      if (random.nextInt(4) == 0) {
        task.setAttemptTimeoutMillis(1 + random.nextInt(2_000));
      }
      if (random.nextInt(3) == 0) {
        task.setRetry(
            RetryPolicy.newBuilder()
                .setAttemptsMax(1 + random.nextInt(3))
                .setBackoffInitialMillis(1 + random.nextInt(500))
                .setBackoffPercent(100 + random.nextInt(200)));
      }
      if (task.getDeadlineWallMillis() == 0) {
        task.setDeadlineAfterMillis(timingMillis());
        long dueIn = timingMillis();
        if (dueIn != 0) {
          task.clearDelayMillis().setDueWallMillis(history.wallMillis() + dueIn - 500);
        }
      }
      history.queues().spice(task);
      if (history.queues().sometimesFair()) {
        // Keys compete only within a priority.
        task.clearPriority();
      }
      request.addTasks(task);
    }
    command.setSubmitTasks(request);
  }

  void claim(Command.Builder command) {
    Agent agent = history.agent();
    ClaimTasksRequest.Builder request =
        ClaimTasksRequest.newBuilder()
            .setFleet(history.fleet())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .addQueues(history.queueName())
            .addQueues(history.queueName())
            .addQueues("default")
            .setTakeTurns(history.queues().sometimesFair())
            .setMaxTasks(random.nextInt(4))
            .setLeaseMillis(random.nextBoolean() ? 0 : 500 + random.nextInt(3_000));
    if (random.nextBoolean()) {
      request.setCall(history.call());
    }
    command.setClaimTasks(request);
  }

  void extend(Command.Builder command) {
    Agent agent = history.agent();
    ExtendTasksRequest.Builder request =
        ExtendTasksRequest.newBuilder()
            .setCall(history.call())
            .setFleet(history.fleet())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch());
    for (Task task : history.someOf(agent)) {
      request.addExtensions(
          Extension.newBuilder()
              .setTaskId(task.getId())
              .setFence(task.getFence())
              .setLeaseMillis(random.nextBoolean() ? 0 : 500 + random.nextInt(4_000)));
    }
    command.setExtendTasks(request);
  }

  void complete(Command.Builder command) {
    Agent agent = history.agent();
    CompleteTasksRequest.Builder request =
        CompleteTasksRequest.newBuilder()
            .setCall(history.call())
            .setFleet(history.fleet())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch());
    for (Task task : history.someOf(agent)) {
      request.addCompletions(
          Completion.newBuilder()
              .setTaskId(task.getId())
              .setFence(task.getFence())
              .setResult(ByteString.copyFromUtf8("done")));
    }
    command.setCompleteTasks(request);
  }

  void fail(Command.Builder command) {
    Agent agent = history.agent();
    FailTasksRequest.Builder request =
        FailTasksRequest.newBuilder()
            .setCall(history.call())
            .setFleet(history.fleet())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch());
    for (Task task : history.someOf(agent)) {
      long delay = timingMillis();
      request.addFailures(
          Failure.newBuilder()
              .setTaskId(task.getId())
              .setFence(task.getFence())
              .setMessage("no")
              .setDelayMillis(delay)
              .setFinal(random.nextInt(6) == 0 && delay == 0));
    }
    command.setFailTasks(request);
  }

  void release(Command.Builder command) {
    Agent agent = history.agent();
    ReleaseTasksRequest.Builder request =
        ReleaseTasksRequest.newBuilder()
            .setCall(history.call())
            .setFleet(history.fleet())
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch());
    for (Task task : history.someOf(agent)) {
      request.addReleases(
          Release.newBuilder()
              .setTaskId(task.getId())
              .setFence(task.getFence())
              .setDelayMillis(timingMillis()));
    }
    command.setReleaseTasks(request);
  }

  void cancel(Command.Builder command) {
    command.setCancelTasks(
        CancelTasksRequest.newBuilder()
            .setCall(history.call())
            .setFleet(history.fleet())
            .addTaskIds(history.taskId())
            .addTaskIds(history.taskId()));
  }

  /** A value for a field of level 8: often 0, and always 0 below that level. */
  private long timingMillis() {
    return history.state().header().getFeatureLevel() >= FeatureLevel.TIMING
            && random.nextInt(3) == 0
        ? random.nextInt(4_000)
        : 0;
  }
}
