package io.caxton.state.testing.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.caxton.state.budget.ZoneOffsetsCodec;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Call;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteBudgetRequest;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.EndEffect;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.MessageId;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Part;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.Question;
import io.caxton.v1.RunItem;
import io.caxton.v1.Spending;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** The part of a random history with effects, questions, groups and budgets. */
final class RandomRuns {
  private final Random random;
  private final RandomHistory history;
  private final RandomWaits waits;

  RandomRuns(Random random, RandomHistory history) {
    this.random = random;
    this.history = history;
    waits = new RandomWaits(random, history);
  }

  void fill(Command.Builder command) {
    Call call = history.call();
    if (history.state().header().getFeatureLevel() >= FeatureLevel.TIMING
        && random.nextInt(12) == 0) {
      command.setDiscardEffect(discard().setCall(call));
      return;
    }
    if (hasWaits() && random.nextInt(5) == 0) {
      DiscardEffectRequest.Builder target = discard();
      waits.fill(command, call, target.getSubject().replace('#', '-'), target.getKey());
      return;
    }
    switch (random.nextInt(16)) {
      case 0, 1 -> command.setPutBudget(budget().setCall(call));
      case 2 ->
          command.setDeleteBudget(
              DeleteBudgetRequest.newBuilder()
                  .setCall(call)
                  .setKey(charge(1).getKey())
                  .setUnit("u"));
      case 3 ->
          command.setAskQuestion(
              AskQuestionRequest.newBuilder()
                  .setCall(call)
                  .setQuestionId(history.taskId())
                  .setQuestion(question())
                  .setAnswerTo(history.agentId()));
      case 4, 5 ->
          command.setAnswerQuestion(
              AnswerQuestionRequest.newBuilder()
                  .setCall(call)
                  .setAnswer("yes")
                  .setQuestionId(one(FleetTable.QUESTIONS).map(Question::getId).orElse("none")));
      case 6 ->
          command.setSubmitGroup(
              SubmitGroupRequest.newBuilder()
                  .setCall(call)
                  .setGroupId(history.taskId())
                  .setGroup(group())
                  .setOutcomeTo(history.agentId()));
      case 7 ->
          command.setSubmitTasks(SubmitTasksRequest.newBuilder().setCall(call).addTasks(task()));
      default -> command.setAdvanceRuns(advance().setCall(call));
    }
  }

  private boolean hasWaits() {
    return history.state().header().getFeatureLevel() >= FeatureLevel.HISTORY;
  }

  private DiscardEffectRequest.Builder discard() {
    DiscardEffectRequest.Builder request =
        DiscardEffectRequest.newBuilder().setSubject("none").setKey("k0");
    one(FleetTable.EFFECTS)
        .ifPresent(
            effect ->
                request
                    .setKey(effect.getKey())
                    .setFence(random.nextBoolean() ? effect.getFence() : 0)
                    .setSubject(
                        history
                            .state()
                            .fleet("")
                            .rows(FleetTable.RUNS)
                            .get(effect.getRunId())
                            .getSubject()));
    return request;
  }

  private <V extends Message> Optional<V> one(FleetTable<V> table) {
    Map<String, V> rows = new TreeMap<>(history.state().fleet("").rows(table));
    return rows.values().stream().skip(random.nextInt(rows.size() + 1)).findFirst();
  }

  private PutBudgetRequest.Builder budget() {
    PutBudgetRequest.Builder request = PutBudgetRequest.newBuilder().setLimit(charge(20));
    if (history.state().header().getFeatureLevel() < FeatureLevel.TIMING || random.nextBoolean()) {
      return request.setPeriodMillis(random.nextInt(2) * 5_000L);
    }
    ZoneId zone = ZoneId.of(random.nextBoolean() ? "Europe/Berlin" : "America/Havana");
    return request
        .setCalendarValue(1 + random.nextInt(3))
        .setZone(zone.getId())
        .setZoneOffsets(ZoneOffsetsCodec.encode(zone.getRules()));
  }

  private Charge charge(int below) {
    return Charge.newBuilder()
        .setKey("b" + random.nextInt(2))
        .setUnit("u")
        .setAmount(random.nextInt(below))
        .build();
  }

  private NewTask task() {
    return NewTask.newBuilder()
        .setFairnessKey(history.queues().fairnessKey())
        .setQueue(history.queueName())
        .setOutcomeTo(random.nextBoolean() ? "" : history.agentId())
        .addCharges(charge(5))
        .build();
  }

  private NewGroup group() {
    return NewGroup.newBuilder()
        .addTasks(task())
        .addTasks(task())
        .setNeeded(random.nextInt(2))
        .build();
  }

  private NewQuestion question() {
    return NewQuestion.newBuilder()
        .setText("?")
        .addAllApprovers(
            history.hasIdentities() && random.nextInt(3) == 0
                ? List.of("user" + random.nextInt(2))
                : List.of())
        .setWithinMillis(random.nextInt(3) * 9_000L)
        .setRemindEveryMillis(random.nextInt(2) * 7_000L)
        .setEscalateTo("lead")
        .setEscalateAfterMillis(3_000)
        .setNoticeQueue(history.queueName())
        .build();
  }

  private AdvanceRunsRequest.Builder advance() {
    RandomAwaits awaits = new RandomAwaits(random, history.state());
    if (awaits.areSupported() && random.nextInt(4) == 0) {
      return awaits.withoutGrant().orElseGet(() -> advance(awaits));
    }
    return advance(awaits);
  }

  private AdvanceRunsRequest.Builder advance(RandomAwaits awaits) {
    Agent agent = history.agent();
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder().setAgentId(agent.getId()).setEpoch(agent.getEpoch());
    for (Task task : history.someOf(agent)) {
      if (awaits.areSupported() && random.nextInt(3) == 0) {
        String runId = task.getRunId();
        request
            .addItemsBuilder()
            .setTaskId(task.getId())
            .setFence(task.getFence())
            .setAwaits(awaits.awaits(runId, 0, awaits.waitingKeys(runId), true));
      }
      for (int i = 0; i < 3; i++) {
        request.addItems(action(8).setTaskId(task.getId()).setFence(task.getFence()));
      }
      for (int i = hasWaits() ? random.nextInt(8) : 0; i > 0; i--) {
        request.addItems(
            waits.item(task(), question()).setTaskId(task.getId()).setFence(task.getFence()));
      }
    }
    InboxMessage message =
        one(FleetTable.INBOX).orElse(InboxMessage.newBuilder().setConversationId("none").build());
    RunItem.Builder item =
        awaits.areSupported() && random.nextInt(3) == 0
            ? RunItem.newBuilder().setAwaits(awaits.awaits(message.getRunId(), 0, List.of(), false))
            : action(6);
    return request.addItems(
        item.setMessage(
            MessageId.newBuilder()
                .setConversationId(message.getConversationId())
                .setSeq(message.getSeq())));
  }

  private RunItem.Builder action(int kinds) {
    RunItem.Builder item =
        RunItem.newBuilder().setKey("k" + random.nextInt(2)).setToken(1L + random.nextInt(2));
    int number = 1 + random.nextInt(2);
    return switch (random.nextInt(kinds)) {
      case 0, 1 -> item.setBegin(BeginEffect.newBuilder().setNumber(number).addCharges(charge(5)));
      case 2, 3 ->
          item.setEnd(
              EndEffect.newBuilder()
                  .setNumber(number)
                  .setStateValue(2 + random.nextInt(3))
                  .setCostKnown(
                      item.getToken() == 2
                          && history.state().header().getFeatureLevel() >= FeatureLevel.SAFEGUARDS)
                  .addSpent(charge(5)));
      case 4 -> item.setAsk(question());
      case 5 -> item.setDelegate(group());
      case 6 ->
          item.setPart(
              Part.newBuilder()
                  .setSeq(number)
                  .setOffsetBytes(random.nextInt(2))
                  .setBody(ByteString.copyFromUtf8("ab")));
      default -> item.setSpending(Spending.newBuilder().addSpent(charge(5)));
    };
  }
}
