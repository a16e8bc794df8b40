package io.caxton.state.testing.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.view.State;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.Charge;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.Compensation;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.EndEffect;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.NoOp;
import io.caxton.v1.Origin;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Question;
import io.caxton.v1.Queue;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Release;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.RunItem;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Sweep;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The requests of one worker and its clients. Its runs live through many invocations, which those
 * of a {@link RandomHistory} rarely do.
 */
public record RunTraffic(Random random, State state) {
  private static final String WORKER = "worker";
  private static final String QUEUE = "runs";
  private static final ByteString BODY = ByteString.copyFromUtf8("body");
  private static final List<String> WAITS = List.of("sleep", "signal", "child", "question");

  /** Returns the requests of the next record, without their {@code call}. */
  public List<Message.Builder> next() {
    RandomRepairs repairs = new RandomRepairs(random, state);
    return repairs.areSupported() && random.nextInt(10) == 0
        ? List.of(repairs.next())
        : ordinary().stream().map(request -> repairs.vary(request, QUEUE)).toList();
  }

  private List<Message.Builder> ordinary() {
    if (state.agent("", WORKER).isEmpty()) {
      return List.of(
          RegisterAgentRequest.newBuilder().setAgentId(WORKER).setLeaseMillis(3_600_000),
          PutQueueRequest.newBuilder()
              .setQueue(
                  Queue.newBuilder()
                      .setName(QUEUE)
                      .setRetentionTasks(20)
                      .setLeaseMillis(4_000)
                      .setRetry(RetryPolicy.newBuilder().setAttemptsMax(3))));
    }
    Optional<Task> running = task(task -> task.getState() == TaskState.TASK_STATE_RUNNING);
    RandomAwaits awaits = new RandomAwaits(random, state);
    if (awaits.areSupported() && random.nextInt(3) == 0) {
      return List.of(
          running.isPresent() && random.nextInt(3) > 0
              ? suspend(running.get(), awaits)
              : interrupt(awaits));
    }
    if (running.isPresent() && random.nextBoolean()) {
      return List.of(advance(running.get()), end(running.get()));
    }
    return List.of(
        fromClient(),
        Sweep.newBuilder().setItemsMax(1 + random.nextInt(8)),
        ClaimTasksRequest.newBuilder().setAgentId(WORKER).setEpoch(epoch()).addQueues(QUEUE));
  }

  private long epoch() {
    return state.agent("", WORKER).orElseThrow().getEpoch();
  }

  private Message.Builder interrupt(RandomAwaits awaits) {
    int kind = random.nextInt(20);
    if (kind == 0) {
      return RegisterAgentRequest.newBuilder().setAgentId(WORKER).setLeaseMillis(3_600_000);
    }
    Optional<AdvanceRunsRequest.Builder> request = awaits.withoutGrant();
    return kind > 2 && request.isPresent()
        ? request.get()
        : PutBudgetRequest.newBuilder().setLimit(charge(8)).setPeriodMillis(5_000);
  }

  private Charge.Builder charge(int below) {
    return Charge.newBuilder()
        .setKey("b" + random.nextInt(2))
        .setUnit("u")
        .setAmount(random.nextInt(below));
  }

  /** These requests alternate on one run with those of {@link #advance}, as during an upgrade. */
  private Message.Builder suspend(Task task, RandomAwaits awaits) {
    List<RunItem.Builder> items = new ArrayList<>();
    List<String> keys = new ArrayList<>(awaits.waitingKeys(task.getRunId()));
    for (int i = random.nextInt(5); i > 0; i--) {
      String kind = one(WAITS).orElseThrow();
      String key = kind + random.nextInt(4);
      switch (random.nextInt(7)) {
        case 0, 1 ->
            items.add(
                item("paid-" + key)
                    .setBegin(
                        BeginEffect.newBuilder()
                            .setNumber(1)
                            .addCharges(
                                random.nextBoolean()
                                    ? charge(4)
                                    : charge(4)
                                        .clearKey()
                                        .setCapsOnly(true)
                                        .setEstimated(random.nextBoolean()))));
        case 2 -> items.add(item("ask-" + kind).setAsk(question()));
        case 3 -> items.add(item(random.nextBoolean() ? "signal" : "signal0").setUnread(true));
        default -> {
          items.add(start(kind).setKey(key).setOrigin(Origin.newBuilder().setTurn(i)));
          keys.add(key);
        }
      }
    }
    boolean cancels = random.nextInt(8) == 0;
    if (random.nextInt(12) == 0) {
      keys.add("effect");
    }
    RunItem.Builder last = cancels ? item(one(keys).orElse("none")).setCancel(true) : item("");
    items.add(last.setAwaits(awaits.awaits(task.getRunId(), cancels ? 1 : 0, keys, true)));
    if (random.nextInt(10) == 0) {
      items.add(item("").setResume(ResumeRun.newBuilder().setClaim(true)));
    }
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder().setAgentId(WORKER).setEpoch(epoch());
    items.forEach(
        item ->
            request.addItems(item.setTaskId(task.getId()).setFence(task.getFence()).setToken(1)));
    return request;
  }

  private boolean hasWaits() {
    return state.header().getFeatureLevel() >= FeatureLevel.HISTORY;
  }

  private Message.Builder fromClient() {
    String any = id(task -> true);
    String waiting = id(task -> !task.getWaitsFor().isEmpty());
    String dead = id(task -> task.getState() == TaskState.TASK_STATE_DEAD);
    return switch (random.nextInt(hasWaits() ? 14 : 8)) {
      case 0, 1 -> SubmitTasksRequest.newBuilder().addTasks(newTask());
      case 2 -> CancelTasksRequest.newBuilder().addTaskIds(waiting);
      case 3 -> DiscardEffectRequest.newBuilder().setSubject(dead).setKey("effect");
      case 4 ->
          RedriveTasksRequest.newBuilder()
              .setSelection(DeadSelection.newBuilder().addTaskIds(dead));
      case 5, 6, 7 ->
          AnswerQuestionRequest.newBuilder()
              .setAnswer("yes")
              .setQuestionId(
                  one(new TreeMap<>(state.fleet("").rows(FleetTable.QUESTIONS))
                          .values().stream()
                              .filter(question -> question.getAnswer().isEmpty())
                              .map(Question::getId)
                              .toList())
                      .orElse("none"));
      case 8 -> ForkRunRequest.newBuilder().setTaskId(any).setFromKey("effect").setPayload(BODY);
      case 9 ->
          SettleEffectRequest.newBuilder().setSubject(waiting).setKey("effect").setResult(BODY);
      case 10 -> SettleEffectRequest.newBuilder().setSubject(any).setKey("effect").setRetry(true);
      default ->
          SignalTasksRequest.newBuilder().addSignals(signal(waiting)).addSignals(signal(any));
    };
  }

  private Signal.Builder signal(String taskId) {
    return Signal.newBuilder()
        .setTaskId(taskId)
        .setName("go")
        .setPayload(BODY)
        .setId("s" + random.nextInt(3));
  }

  private Message.Builder advance(Task task) {
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder().setAgentId(WORKER).setEpoch(epoch());
    if (hasWaits()) {
      request.addItems(
          item("step")
              .setStep(
                  RecordStep.newBuilder()
                      .setResult(BODY)
                      .setValue(task.getId().length() % 2 == 0)));
    }
    int number = 1 + random.nextInt(2);
    request.addItems(item("effect").setBegin(BeginEffect.newBuilder().setNumber(number)));
    if (random.nextBoolean()) {
      request.addItems(
          item("effect")
              .setEnd(
                  EndEffect.newBuilder().setNumber(number).setStateValue(2 + random.nextInt(3))));
    }
    if (random.nextInt(hasWaits() ? 12 : 2) == 0) {
      request.addItems(
          random.nextBoolean()
              ? item("effect/unknown-1").setAsk(question())
              : item("group").setDelegate(NewGroup.newBuilder().addTasks(newTask())));
    } else if (hasWaits()) {
      addWaits(request);
    }
    request
        .getItemsBuilderList()
        .forEach(
            item ->
                item.setTaskId(task.getId()).setFence(task.getFence()).setToken(task.getFence()));
    return request;
  }

  /** Several waits are either joined, or awaited in parallel as {@code asyncio.gather} does. */
  private void addWaits(AdvanceRunsRequest.Builder request) {
    List<String> keys = WAITS.stream().filter(key -> random.nextInt(3) == 0).toList();
    boolean joined = !keys.isEmpty() && random.nextInt(3) == 0;
    for (String key : keys) {
      boolean poll = random.nextInt(8) == 0;
      request.addItems(start(key).setPoll(poll).setWait(!joined && !poll));
    }
    if (joined) {
      boolean all = random.nextBoolean();
      request.addItems(
          item(all ? "all" : "any")
              .setJoin(JoinEntries.newBuilder().addAllKeys(keys).setAll(all))
              .setWait(true));
    }
    if (random.nextInt(4) == 0) {
      request.addItems(
          random.nextBoolean()
              ? item("cleanup").setCleanup(Compensation.newBuilder().setQueue(QUEUE))
              : item(one(WAITS).orElseThrow()).setCancel(true));
    }
  }

  private RunItem.Builder start(String key) {
    RunItem.Builder item = item(key);
    return switch (key) {
      case "sleep" -> item.setSleep(StartSleep.newBuilder().setMillis(random.nextInt(6_000)));
      case "signal" ->
          item.setReceive(
              ReceiveSignal.newBuilder().setName("go").setTimeoutMillis(random.nextInt(30_000)));
      case "child" ->
          item.setChild(
              StartChild.newBuilder().setTask(newTask()).setDetached(random.nextBoolean()));
      default -> item.setQuestion(question());
    };
  }

  private Message.Builder end(Task task) {
    return switch (random.nextInt(10)) {
      case 0, 1 ->
          CompleteTasksRequest.newBuilder()
              .setAgentId(WORKER)
              .setEpoch(epoch())
              .addCompletions(
                  Completion.newBuilder()
                      .setTaskId(task.getId())
                      .setFence(task.getFence())
                      .setResult(BODY));
      case 2, 3 ->
          FailTasksRequest.newBuilder()
              .setAgentId(WORKER)
              .setEpoch(epoch())
              .addFailures(Failure.newBuilder().setTaskId(task.getId()).setFence(task.getFence()));
      // The invocation continues, so a wait can settle before the run is suspended.
      case 4 -> NoOp.newBuilder();
      default ->
          ReleaseTasksRequest.newBuilder()
              .setAgentId(WORKER)
              .setEpoch(epoch())
              .addReleases(Release.newBuilder().setTaskId(task.getId()).setFence(task.getFence()));
    };
  }

  private static RunItem.Builder item(String key) {
    return RunItem.newBuilder().setKey(key);
  }

  private NewTask.Builder newTask() {
    NewTask.Builder task = NewTask.newBuilder().setQueue(QUEUE).setPayload(BODY);
    if (state.header().getFeatureLevel() < FeatureLevel.SAFEGUARDS) {
      return task;
    }
    if (random.nextInt(3) == 0) {
      SpendingCap.Builder cap = task.addCapsBuilder().setUnit("u").setAmount(1 + random.nextInt(4));
      if (random.nextBoolean()) {
        cap.setAsk(question().clearText());
      }
    }
    return switch (random.nextInt(8)) {
      case 0 -> task.addCharges(charge(3));
      case 1 -> task.setFairnessKey("f" + random.nextInt(2));
      case 2 -> task.setOrderingKey("o" + random.nextInt(4));
      case 3 -> task.setDeadlineAfterMillis(9_000);
      case 4 -> task.setPriority(1);
      default -> task;
    };
  }

  private static NewQuestion.Builder question() {
    return NewQuestion.newBuilder().setText("?").setWithinMillis(9_000);
  }

  private String id(Predicate<Task> wanted) {
    return task(wanted).map(Task::getId).orElse("none");
  }

  private Optional<Task> task(Predicate<Task> wanted) {
    return one(new TreeMap<>(state.tasks("")).values().stream().filter(wanted).toList());
  }

  private <T> Optional<T> one(List<T> all) {
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }
}
