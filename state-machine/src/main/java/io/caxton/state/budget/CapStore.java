package io.caxton.state.budget;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.wait.Waits;
import io.caxton.v1.Budget;
import io.caxton.v1.CapState;
import io.caxton.v1.Charge;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.PutBudgetResponse;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.Task;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Creates, raises and deletes spending caps. A cap is a budget that lives as long as its tasks. */
public record CapStore(Replica replica, BudgetStore budgets, Waits waits, QuestionStore questions)
    implements TaskFollower {
  private static final String YES = "yes";
  private static final int FIRST_CALLS_MAX = 10;

  /** After this many, the model evidently reports no usage. */
  private static final int UNREPORTED_CALLS_MAX = 30;

  private static final long LIMIT_MAX = Long.MAX_VALUE / 4;

  /** Earlier questions of a deleted cap expire like any other. */
  private static final int DELETED_QUESTIONS_MAX = 20;

  static String id(SpendingCap cap) {
    return BudgetStore.id(cap.getKey(), cap.getUnit());
  }

  /** Whether this is a cap that the amount exceeds even if all reservations are returned. */
  static boolean lacks(Budget budget, long amount) {
    return budget.hasCap() && amount > budget.getLimit() - budget.getSpent();
  }

  static boolean asks(Budget cap) {
    return cap.getCap().getTerms().hasAsk() && cap.getCap().getDeclinedPosition() == 0;
  }

  /**
   * A wide fan-out of calls that cost far more than their estimate would overshoot many times over.
   */
  static boolean awaitsFirstCost(Budget cap) {
    return cap.getCap().getEstimates() >= FIRST_CALLS_MAX
        && cap.getCap().getLargestCost() == 0
        && cap.getSpent() < UNREPORTED_CALLS_MAX * Reservation.FIRST_ESTIMATE_MAX;
  }

  static Budget.Builder count(Budget.Builder cap, Charge share, int change) {
    if (share.getEstimated()) {
      cap.getCapBuilder().setEstimates(cap.getCap().getEstimates() + change);
    }
    return cap;
  }

  static void learn(Budget.Builder cap, Charge share, long cost) {
    if (share.getEstimated()) {
      cap.getCapBuilder().setLargestCost(Math.max(cost, cap.getCap().getLargestCost()));
    }
  }

  /** Replaces the shares that an abandoned try was charged with the cost that it reports later. */
  public void correct(Fleet fleet, List<Charge> charged, List<Charge> reported) {
    for (Charge share : charged) {
      Budget known = budgets.rows.get(fleet, BudgetStore.id(share));
      OptionalLong cost = Reservation.largest(reported, share.getUnit());
      if (known != null && cost.isPresent()) {
        Budget.Builder cap = known.toBuilder();
        learn(cap, share, cost.getAsLong());
        budgets.put(
            fleet,
            cap.setSpent(
                Math.clamp(
                    cap.getSpent() - share.getAmount() + cost.getAsLong(),
                    0L,
                    BudgetStore.SPENT_MAX)));
      }
    }
  }

  @Override
  public void resumed(Fleet fleet, Task task) {
    afterwards(
        fleet,
        task,
        cap ->
            budgets.rows.put(
                fleet,
                cap.toBuilder().setCap(cap.getCap().toBuilder().clearDeclinedPosition()).build()));
  }

  static Refusal reached(Budget cap, long needed) {
    return Refusals.of(
        ErrorReason.CAP_REACHED,
        "the spending cap is reached: task "
            + shortage(cap, needed)
            + (cap.getCap().getDeclinedPosition() == 0 ? "" : "; more was not approved"),
        "task_id",
        cap.getCap().getTaskId(),
        "unit",
        cap.getUnit());
  }

  private static String shortage(Budget cap, long needed) {
    return cap.getCap().getTaskId()
        + " and its descendants have spent "
        + cap.getSpent()
        + " of "
        + cap.getLimit()
        + " "
        + cap.getUnit()
        + ", and the next call needs "
        + needed;
  }

  @Override
  public Task joinCaps(Fleet fleet, Task task) {
    Task.Builder row = task.toBuilder();
    for (SpendingCap.Builder terms : row.getCapsBuilderList()) {
      Budget.Builder cap =
          terms.getKey().isEmpty()
              ? create(task, terms.build())
              : budgets.rows.get(fleet, id(terms.build())).toBuilder();
      cap.getCapBuilder().setTasks(cap.getCap().getTasks() + 1);
      budgets.rows.put(fleet, cap.build());
      terms.setKey(cap.getKey()).clearAsk();
    }
    return row.build();
  }

  private Budget.Builder create(Task task, SpendingCap terms) {
    long order = replica.progress().nextOrder();
    return Budget.newBuilder()
        .setKey(WaitKeys.CAP + order)
        .setUnit(terms.getUnit())
        .setLimit(terms.getAmount())
        .setOrder(order)
        .setCap(CapState.newBuilder().setTaskId(task.getId()).setTerms(terms));
  }

  @Override
  public void leaveCaps(Fleet fleet, Task task) {
    afterwards(
        fleet,
        task,
        cap -> {
          if (cap.getCap().getTasks() == 1) {
            delete(fleet, cap);
          } else {
            Budget.Builder rest = cap.toBuilder();
            rest.getCapBuilder().setTasks(cap.getCap().getTasks() - 1);
            budgets.rows.put(fleet, rest.build());
          }
        });
  }

  private void delete(Fleet fleet, Budget cap) {
    budgets.rows.remove(fleet, cap);
    int last = cap.getCap().getQuestions();
    for (int number = Math.max(1, last - DELETED_QUESTIONS_MAX); number <= last; number++) {
      Question question = questions.get(fleet, questionId(cap, number));
      if (question != null && !question.getCap().isEmpty()) {
        questions.discard(fleet, question);
      }
    }
  }

  @Override
  public void taskEnded(Fleet fleet, Task task) {
    afterwards(
        fleet,
        task,
        cap -> {
          boolean concerned =
              task.getWaitsFor().startsWith(WaitKeys.BUDGET)
                  || task.getId().equals(cap.getCap().getTaskId());
          if (concerned && waits.first(fleet, WaitKeys.BUDGET + BudgetStore.id(cap)).isEmpty()) {
            withdraw(fleet, cap);
          }
        });
  }

  private void afterwards(Fleet fleet, Task task, Consumer<Budget> action) {
    for (SpendingCap cap : task.getCapsList()) {
      replica.work().count(0);
      replica.afterwards(
          () -> Optional.ofNullable(budgets.rows.get(fleet, id(cap))).ifPresent(action));
    }
  }

  private void withdraw(Fleet fleet, Budget cap) {
    Optional.ofNullable(questions.get(fleet, cap.getCap().getQuestionId()))
        .ifPresent(open -> questions.withdraw(fleet, open));
  }

  /** One question serves all tasks that wait for the cap. */
  void ask(Fleet fleet, String id, long needed) {
    Budget known = budgets.rows.get(fleet, id);
    if (known == null || !known.getCap().getQuestionId().isEmpty()) {
      return;
    }
    int number = known.getCap().getQuestions() + 1;
    while (questions.get(fleet, questionId(known, number)) != null) {
      number++;
    }
    SpendingCap terms = known.getCap().getTerms();
    long requested = Math.max(terms.getAmount(), known.getSpent() + needed - known.getLimit());
    Budget.Builder cap = known.toBuilder();
    cap.getCapBuilder()
        .setQuestions(number)
        .setQuestionId(questionId(known, number))
        .setRequested(requested);
    budgets.rows.put(fleet, cap.build());
    questions.ask(
        fleet,
        Question.newBuilder()
            .setId(cap.getCap().getQuestionId())
            .setSubject(cap.getCap().getTaskId())
            .setCap(id)
            .setAsked(
                terms.getAsk().toBuilder()
                    .setText("Run " + shortage(known, needed) + ". Allow " + requested + " more?")
                    .addChoices(YES)
                    .addChoices("no")));
  }

  private static String questionId(Budget cap, int number) {
    return "cap-" + cap.getOrder() + '-' + number;
  }

  public void answered(Fleet fleet, Question question) {
    Budget known = question.getCap().isEmpty() ? null : budgets.rows.get(fleet, question.getCap());
    if (known == null) {
      return;
    }
    Budget.Builder cap = known.toBuilder();
    if (question.getAnswer().equals(YES)) {
      cap.setLimit(Math.min(LIMIT_MAX, cap.getLimit() + cap.getCap().getRequested()));
    } else if (question.getState() != QuestionState.QUESTION_STATE_WITHDRAWN) {
      cap.getCapBuilder().setDeclinedPosition(replica.progress().position());
    }
    cap.getCapBuilder().clearQuestionId().clearRequested();
    budgets.put(fleet, cap);
  }

  /** Changes the task's nearest cap in this unit. */
  Reply setLimit(Fleet fleet, String taskId, Charge limit) {
    Task task = fleet.tasks().get(taskId);
    if (task == null) {
      return Refusals.reply(Refusals.notFound("task", fleet.name(), taskId));
    }
    Optional<String> id =
        task.getCapsList().reversed().stream()
            .filter(cap -> cap.getUnit().equals(limit.getUnit()))
            .findFirst()
            .map(CapStore::id);
    if (id.isEmpty()) {
      return Refusals.reply(
          Refusals.of(
              ErrorReason.NOT_FOUND,
              "task " + taskId + " has no spending cap in " + limit.getUnit()));
    }
    Budget before = budgets.rows.get(fleet, id.get());
    withdraw(fleet, before);
    Budget.Builder cap = budgets.rows.get(fleet, id.get()).toBuilder().setLimit(limit.getAmount());
    cap.getCapBuilder().clearDeclinedPosition();
    return Reply.newBuilder()
        .setPutBudget(
            PutBudgetResponse.newBuilder()
                .setApplied(replica.applied())
                .setPrevious(before)
                .setBudget(budgets.put(fleet, cap)))
        .build();
  }
}
