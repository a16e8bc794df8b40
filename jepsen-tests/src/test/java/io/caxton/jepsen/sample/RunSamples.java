package io.caxton.jepsen.sample;

import io.caxton.client.run.Budgets;
import io.caxton.client.run.Groups;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.DeleteBudgetRequest;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.GroupsGrpc;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.QuestionsGrpc;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SubmitGroupRequest;
import java.util.List;

/** Budgets, questions, groups, and an item of a run whose task is not there. */
final class RunSamples {
  private static final String GOOD = "good";

  private RunSamples() {}

  static List<Sample<?>> of(Story story) {
    return List.of(
        new Sample<>(
                story,
                BudgetsGrpc.getPutBudgetMethod(),
                () -> PutBudgetRequest.newBuilder().setLimit(Budgets.charge(GOOD, "calls", 1)))
            .malformed("limit.key", "", Fields.BAD)
            .malformed("limit.amount", -1L)
            .malformed("period_millis", 1L),
        new Sample<>(
                story,
                BudgetsGrpc.getDeleteBudgetMethod(),
                () -> DeleteBudgetRequest.newBuilder().setKey(GOOD).setUnit("calls"))
            .malformed("unit", "")
            .misfit(ErrorReason.NOT_FOUND, "key", "nobody"),
        new Sample<>(
                story,
                QuestionsGrpc.getAskQuestionMethod(),
                () ->
                    AskQuestionRequest.newBuilder()
                        .setQuestionId(GOOD)
                        .setQuestion(NewQuestion.newBuilder().setText("Go?")))
            .malformed("question_id", "")
            .malformed("question.text", "")
            .malformed("question.default_answer", "no")
            .malformed("question.escalate_to", "lead")
            .malformed("question.within_millis", -1L),
        new Sample<>(
                story,
                QuestionsGrpc.getAnswerQuestionMethod(),
                () -> AnswerQuestionRequest.newBuilder().setQuestionId(GOOD).setAnswer("yes"))
            .malformed("by", "x".repeat(129))
            .misfit(ErrorReason.NOT_FOUND, "question_id", "nobody"),
        new Sample<>(
                story,
                GroupsGrpc.getSubmitGroupMethod(),
                () ->
                    SubmitGroupRequest.newBuilder()
                        .setGroupId("group")
                        .setGroup(
                            Groups.all(List.of(NewTask.newBuilder().setQueue("members").build()))))
            .malformed("group.needed", 2)
            .malformed("group.tasks[0].id", "own")
            .malformed("group.tasks[0].outcome_to", Fields.BAD),
        new Sample<>(
                story,
                RunsGrpc.getAdvanceRunsMethod(),
                () ->
                    AdvanceRunsRequest.newBuilder()
                        .setAgentId(GOOD)
                        .setEpoch(story.epoch())
                        .addItems(
                            RunItem.newBuilder()
                                .setTaskId("nobody")
                                .setKey("k")
                                .setToken(1)
                                .setBegin(BeginEffect.newBuilder().setNumber(1))))
            .list("items")
            .malformed("items[0].key", "", Fields.BAD)
            .malformed("items[0].token", 0L)
            .malformed("items[0].begin.number", 0),
        new Sample<>(
                story,
                RunsGrpc.getDiscardEffectMethod(),
                () -> DiscardEffectRequest.newBuilder().setSubject(GOOD).setKey("k"))
            .malformed("subject", "", "x".repeat(513))
            .malformed("key", "", Fields.BAD)
            .misfit(ErrorReason.NOT_FOUND, "subject", "nobody"),
        new Sample<>(
                story,
                RunsGrpc.getSignalTasksMethod(),
                () ->
                    SignalTasksRequest.newBuilder()
                        .addSignals(Signal.newBuilder().setTaskId("nobody").setName("go")))
            .list("signals")
            .malformed("signals[0].name", "", Fields.BAD)
            .malformed("signals[0].id", "x".repeat(257)),
        new Sample<>(
                story,
                RunsGrpc.getSettleEffectMethod(),
                () -> SettleEffectRequest.newBuilder().setSubject(GOOD).setKey("k").setRetry(true))
            .malformed("key", "", Fields.BAD)
            .malformed("by", "x".repeat(129))
            .misfit(ErrorReason.NOT_FOUND, "subject", "nobody"),
        new Sample<>(
                story,
                RunsGrpc.getForkRunMethod(),
                () -> ForkRunRequest.newBuilder().setTaskId(GOOD))
            .malformed("from_key", Fields.BAD)
            .malformed("new_task_id", Fields.BAD)
            .misfit(ErrorReason.NOT_FOUND, "task_id", "nobody"));
  }
}
