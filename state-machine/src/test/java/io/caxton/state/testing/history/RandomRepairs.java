package io.caxton.state.testing.history;

import com.google.protobuf.Message;
import io.caxton.state.deadletter.ChangeableTasks;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.run.RepairPreviews;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.EffectState;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.ResumeClusterRequest;
import io.caxton.v1.ScrubClusterRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Adds pauses, resumes, versions, declared options and continuations to random requests. */
record RandomRepairs(Random random, State state) {
  boolean areSupported() {
    return state.header().getFeatureLevel() >= FeatureLevel.SAFEGUARDS;
  }

  Message.Builder vary(Message.Builder request, String queue) {
    if (!areSupported()) {
      return request;
    }
    switch (request) {
      case RegisterAgentRequest.Builder agent ->
          agent
              .getWorkerBuilder()
              .setQueue(queue)
              .setVersion(random.nextBoolean() ? "" : version())
              .addFunctions(options());
      case SubmitTasksRequest.Builder submit ->
          submit
              .getTasksBuilderList()
              .forEach(task -> task.setPauseOnFailure(random.nextInt(4) == 0));
      case CompleteTasksRequest.Builder complete when random.nextBoolean() ->
          complete
              .getCompletionsBuilderList()
              .forEach(each -> each.getContinuationBuilder().setSeen(random.nextInt(4)));
      case FailTasksRequest.Builder fail when random.nextBoolean() ->
          fail.getFailuresBuilderList()
              .forEach(
                  each ->
                      each.clearDelayMillis()
                          .setFinal(true)
                          .addEntriesBuilder()
                          .setUnread(random.nextInt(4) == 0)
                          .setKey(random.nextBoolean() ? "child" : "effect"));
      case AdvanceRunsRequest.Builder advance ->
          advance.getItemsBuilderList().stream()
              .filter(item -> item.getEnd().getState() == EffectState.EFFECT_STATE_FAILED)
              .forEach(item -> item.getEndBuilder().setFailure("down"));
      default -> {}
    }
    return request;
  }

  Message.Builder next() {
    if (random.nextInt(20) == 0) {
      return random.nextBoolean()
          ? ResumeClusterRequest.newBuilder()
          : ScrubClusterRequest.newBuilder();
    }
    ChangeTasksRequest request =
        ChangeTasksRequest.newBuilder()
            .setChangeValue(TaskChange.TASK_CHANGE_PAUSE_VALUE + random.nextInt(3))
            .setVersion(version())
            .build();
    ChangeFoundTasks.Builder found =
        ChangeFoundTasks.newBuilder()
            .setChange(request.getChange())
            .setVersion(request.getVersion())
            .addAllStates(ChangeableTasks.states(request));
    if (random.nextInt(4) == 0) {
      found.addRetryKeys("*");
    }
    List<Task> tasks =
        new ArrayList<>(
            ChangeableTasks.list(state, request, Keyed.START).map(Keyed::item).toList());
    Collections.shuffle(tasks, random);
    for (Task task :
        tasks.subList(
            0,
            Math.min(tasks.size(), request.getChange() == TaskChange.TASK_CHANGE_PAUSE ? 2 : 5))) {
      new RepairPreviews(state.fleet(""), found.getRetryKeysList()).of(task);
      found.addTaskIds(task.getId());
    }
    return found;
  }

  private String version() {
    return random.nextInt(6) == 0 ? "b" : "a";
  }

  private NewTask.Builder options() {
    NewTask.Builder options = NewTask.newBuilder();
    return switch (random.nextInt(12)) {
      case 0 -> options.setOrderingKey("declared");
      case 1 -> options.setFairnessKey("declared");
      case 2 -> options.setDelayMillis(500);
      case 3 -> options.setPauseOnFailure(true).setTotalTimeoutMillis(9_000);
      default -> options;
    };
  }
}
