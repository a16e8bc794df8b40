package io.caxton.state.testing.history;

import io.caxton.state.fleet.FleetTable;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Conflict;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.FieldChange;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.UpdateValuesRequest;
import java.util.Random;
import java.util.TreeMap;

/** The part of a random history with shared values, merges and conflicts. */
final class RandomValues {
  private final Random random;
  private final RandomHistory history;

  RandomValues(Random random, RandomHistory history) {
    this.random = random;
    this.history = history;
  }

  void fill(Command.Builder command) {
    switch (random.nextInt(14)) {
      case 0, 1 -> {
        DeclareValueRequest.Builder declare =
            command
                .getDeclareValueBuilder()
                .setCall(history.call())
                .setName(name())
                .setOnConflictValue(random.nextInt(4));
        for (int rule = 1; rule <= 5; rule++) {
          declare.addFieldsBuilder().setField("f" + rule).setRuleValue(rule);
        }
      }
      case 2 -> command.getDeleteValueBuilder().setCall(history.call()).setName(name());
      case 3, 4 ->
          command
              .getResolveConflictBuilder()
              .setCall(history.call())
              .setSide(1 + random.nextInt(2))
              .setId(
                  new TreeMap<>(history.state().fleet("").rows(FleetTable.CONFLICTS))
                      .values().stream()
                          .filter(Conflict::getOpen)
                          .map(Conflict::getId)
                          .findFirst()
                          .orElse("none"));
      case 5, 6, 7, 8 -> command.setUpdateValues(update());
      default -> {
        MergeApart.Builder batch = command.getMergeApartBuilder().addCalls(call()).addCalls(call());
        batch
            .getReportBuilder()
            .setKind(IncidentKind.INCIDENT_KIND_MERGED)
            .setOpen(random.nextBoolean());
      }
    }
  }

  private String name() {
    return "v" + random.nextInt(2);
  }

  private UpdateValuesRequest.Builder update() {
    UpdateValuesRequest.Builder update =
        UpdateValuesRequest.newBuilder()
            .setWriter("w" + random.nextInt(20))
            .setNumber(1 + random.nextInt(20));
    SharedUpdate.Builder changes = update.addUpdatesBuilder().setName(name());
    for (int i = 0; i < 3; i++) {
      int rule = random.nextInt(6);
      String text = "t" + random.nextInt(4);
      FieldChange.Builder change = changes.addChangesBuilder().setField("f" + rule);
      boolean takes = random.nextInt(3) == 0;
      switch (rule) {
        case MergeRule.MERGE_RULE_COUNTER_VALUE -> change.setAdd(takes ? -1 : 1);
        case MergeRule.MERGE_RULE_SET_VALUE ->
            change.mergeFrom(
                (takes
                        ? FieldChange.newBuilder().setRemove(text)
                        : FieldChange.newBuilder().setInsert(text))
                    .build());
        case MergeRule.MERGE_RULE_LIST_VALUE -> change.setAppend(text);
        default ->
            change.mergeFrom(
                (takes
                        ? FieldChange.newBuilder().setClear(true)
                        : FieldChange.newBuilder().setSet(text))
                    .build());
      }
    }
    return update;
  }

  private KeptCall.Builder call() {
    long position = history.state().position();
    KeptCall.Builder call = KeptCall.newBuilder().setWallMillis(history.state().wallMillis());
    call.getDotBuilder()
        .setOrigin("n" + random.nextInt(3))
        .setNumber(1 + position + random.nextInt(3));
    call.getSeenBuilder().setPosition(position / 2);
    if (random.nextBoolean()) {
      return call.setUpdate(update());
    }
    UpdateValuesRequest update = update().build();
    String agent = history.agentId();
    CommitRequest.Builder step =
        call.getStepsBuilder().addStepsBuilder().setPosition(position).getCommitBuilder();
    step.setAgentId(agent)
        .setEpoch(history.state().agent("", agent).map(Agent::getEpoch).orElse(1L));
    step.setWriter(update.getWriter())
        .setNumber(update.getNumber())
        .addAllUpdates(update.getUpdatesList())
        .addEventsBuilder();
    new TreeMap<>(history.state().inbox(""))
        .values().stream()
            .filter(message -> message.getToAgent().equals(agent) && random.nextBoolean())
            .limit(1)
            .forEach(
                message ->
                    step.addAcksBuilder()
                        .setConversationId(message.getConversationId())
                        .setSeq(message.getSeq()));
    new TreeMap<>(history.state().tasks(""))
        .values().stream()
            .filter(task -> task.getAgentId().equals(agent) && random.nextInt(3) == 0)
            .limit(1)
            .forEach(
                task ->
                    step.addCompletionsBuilder().setTaskId(task.getId()).setFence(task.getFence()));
    return call;
  }
}
