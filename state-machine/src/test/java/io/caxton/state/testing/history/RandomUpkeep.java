package io.caxton.state.testing.history;

import io.caxton.state.deadletter.ChangeableTasks;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.table.Keyed;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.Command;
import io.caxton.v1.ConfirmDigest;
import io.caxton.v1.Criticality;
import io.caxton.v1.Degradation;
import io.caxton.v1.DeleteAgentRequest;
import io.caxton.v1.DeleteConversationRequest;
import io.caxton.v1.DeleteQueueRequest;
import io.caxton.v1.Incident;
import io.caxton.v1.NoteDrillRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Sweep;
import io.caxton.v1.TakeDigest;
import io.caxton.v1.TaskChange;
import java.util.List;
import java.util.Random;

/** The part of a random history that tidies up: by command, by filter, and by itself. */
final class RandomUpkeep {
  private static final List<TaskChange> CHANGES =
      List.of(
          TaskChange.TASK_CHANGE_CANCEL,
          TaskChange.TASK_CHANGE_PURGE,
          TaskChange.TASK_CHANGE_REDRIVE,
          TaskChange.TASK_CHANGE_PRIORITY);

  private final Random random;
  private final RandomHistory history;

  RandomUpkeep(Random random, RandomHistory history) {
    this.random = random;
    this.history = history;
  }

  /** What no leader proposes before its feature level comes only after it. */
  void fill(Command.Builder command) {
    if (history.state().header().getFeatureLevel() < FeatureLevel.UPKEEP) {
      beforeIt(command);
      return;
    }
    if (history.state().header().getFeatureLevel() >= FeatureLevel.INCIDENTS
        && random.nextInt(4) == 0) {
      trouble(command);
      return;
    }
    switch (random.nextInt(8)) {
      case 0 ->
          command.setDeleteQueue(
              DeleteQueueRequest.newBuilder()
                  .setCall(history.call())
                  .setFleet(history.fleet())
                  .setQueue(history.queueName()));
      case 1 ->
          command.setDeleteAgent(
              DeleteAgentRequest.newBuilder()
                  .setCall(history.call())
                  .setFleet(history.fleet())
                  .setAgentId(history.agentId()));
      case 2 ->
          command.setDeleteConversation(
              DeleteConversationRequest.newBuilder()
                  .setCall(history.call())
                  .setFleet(history.fleet())
                  .setConversationId(conversation()));
      case 3 ->
          command.setCloseConversation(
              CloseConversationRequest.newBuilder()
                  .setCall(history.call())
                  .setAsOperator(true)
                  .setConversationId(conversation()));
      case 4, 5 ->
          command.setSweep(
              Sweep.newBuilder()
                  .setItemsMax(1 + random.nextInt(8))
                  .setIdleQueueMillis(random.nextInt(20_000))
                  .setGoneAgentMillis(random.nextInt(60_000))
                  .setEndedScheduleMillis(random.nextInt(20_000)));
      default -> change(command);
    }
  }

  private void beforeIt(Command.Builder command) {
    switch (random.nextInt(12)) {
      case 0 ->
          command.setRaiseFeatureLevel(
              RaiseFeatureLevel.newBuilder().setLevel(1 + random.nextInt(FeatureLevel.NEWEST)));
      case 1 -> command.setConfirmDigest(ConfirmDigest.newBuilder().setPosition(1));
      default -> command.setTakeDigest(TakeDigest.getDefaultInstance());
    }
  }

  private void trouble(Command.Builder command) {
    switch (random.nextInt(4)) {
      case 0 ->
          command.setDegrade(
              Degradation.newBuilder().setCause(random.nextBoolean() ? "" : "overload"));
      case 1 ->
          command.setNoteDrill(
              NoteDrillRequest.newBuilder().setDrill("node").addIncidentIds(random.nextInt(5)));
      case 2 ->
          command.setPutQueue(
              PutQueueRequest.newBuilder()
                  .setCall(history.call())
                  .setQueue(
                      Queue.newBuilder()
                          .setName(history.queueName())
                          .setCriticality(Criticality.CRITICALITY_LOW)));
      default ->
          command.setRecordIncident(
              Incident.newBuilder()
                  .setKindValue(1 + random.nextInt(6))
                  .setBeganWallMillis(random.nextInt(3))
                  .setOpen(random.nextBoolean()));
    }
  }

  private String conversation() {
    return "c" + random.nextInt(60);
  }

  private void change(Command.Builder command) {
    ChangeTasksRequest.Builder request =
        ChangeTasksRequest.newBuilder().setChange(CHANGES.get(random.nextInt(CHANGES.size())));
    request.getFilterBuilder().setQueue(random.nextBoolean() ? "" : history.queueName());
    ChangeFoundTasks.Builder found =
        ChangeFoundTasks.newBuilder()
            .setChange(request.getChange())
            .setPriority(random.nextInt(10))
            .addAllStates(ChangeableTasks.states(request.build()));
    ChangeableTasks.list(history.state(), request.build(), Keyed.START)
        .map(Keyed::item)
        .filter(task -> random.nextInt(3) > 0)
        .limit(5)
        .forEach(task -> found.addTaskIds(task.getId()));
    command.setChangeFoundTasks(found);
  }
}
