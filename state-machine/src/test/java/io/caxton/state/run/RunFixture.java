package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.RunResult;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalResult;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import io.caxton.v1.Suspend;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Plays the handler of a task "t", which is granted when a test begins. */
abstract class RunFixture {
  final TestReplica replica = new TestReplica();
  Agent agent;
  Grant grant;

  @BeforeEach
  void grantTask() {
    replica.raiseLevel();
    replica.submit(NewTask.newBuilder().setId("t"));
    assertThat(resumes()).isTrue();
  }

  /** Registers a new instance, because a long sleep outlasts the old one's lease. */
  boolean resumes() {
    replica.newSession();
    agent = replica.register("worker" + replica.machine.position());
    List<Grant> grants = replica.grants(agent, 1);
    grants.forEach(next -> grant = next);
    return !grants.isEmpty();
  }

  static RunItem.Builder item(String key) {
    return RunItem.newBuilder().setKey(key).setToken(1);
  }

  static RunItem.Builder step(String key, String result) {
    return item(key).setStep(RecordStep.newBuilder().setResult(ByteString.copyFromUtf8(result)));
  }

  static RunItem.Builder sleep(String key, long millis) {
    return item(key).setSleep(StartSleep.newBuilder().setMillis(millis));
  }

  static RunItem.Builder receive(String key) {
    return item(key).setReceive(ReceiveSignal.newBuilder().setName("go"));
  }

  static RunItem.Builder child(String key, boolean detached) {
    return item(key)
        .setChild(
            StartChild.newBuilder()
                .setDetached(detached)
                .setTask(NewTask.newBuilder().setQueue("children")));
  }

  static RunItem.Builder join(String key, boolean all, String... members) {
    return item(key).setJoin(JoinEntries.newBuilder().setAll(all).addAllKeys(List.of(members)));
  }

  static RunItem.Builder begin(String key, Charge... charges) {
    return item(key)
        .setBegin(BeginEffect.newBuilder().setNumber(1).addAllCharges(List.of(charges)));
  }

  static RunItem.Builder ask(String key) {
    return item(key).setAsk(NewQuestion.newBuilder().setText("?"));
  }

  static Charge tokens(String budget, long amount) {
    return Charge.newBuilder().setKey(budget).setUnit("tokens").setAmount(amount).build();
  }

  void putBudget(Charge limit) {
    replica.apply(TestReplica.command(PutBudgetRequest.newBuilder().setLimit(limit)));
  }

  static AwaitOutcomes.Builder keys(String... keys) {
    return AwaitOutcomes.newBuilder().addAllKeys(List.of(keys));
  }

  RunOutcomes await(AwaitOutcomes.Builder awaits) {
    RunResult result = send(item("").setAwaits(awaits));
    assertThat(result.getRefusal().getMessage()).isEmpty();
    return result.getOutcomes();
  }

  RunResult send(RunItem.Builder item) {
    return send(item, false);
  }

  RunResult send(RunItem.Builder item, boolean late) {
    return replica
        .reply(
            Command.newBuilder()
                .setAdvanceRuns(
                    AdvanceRunsRequest.newBuilder()
                        .setAgentId(agent.getId())
                        .setEpoch(agent.getEpoch())
                        .setLate(late)
                        .addItems(item.setTaskId(grant.getTaskId()).setFence(grant.getFence()))))
        .getAdvanceRuns()
        .getResults(0);
  }

  void suspend(RunItem.Builder item) {
    assertThat(send(item.setWait(true)).getWaitsFor()).isNotEmpty();
    replica.apply(TestReplica.release(agent, grant));
  }

  void suspend(AwaitOutcomes.Builder awaits, Suspend.Builder terms) {
    assertThat(await(awaits.setSuspend(terms)).getSuspended()).isTrue();
  }

  SignalResult signal(String id, String payload) {
    return replica
        .reply(
            Command.newBuilder()
                .setSignalTasks(
                    SignalTasksRequest.newBuilder()
                        .addSignals(
                            Signal.newBuilder()
                                .setTaskId("t")
                                .setName("go")
                                .setId(id)
                                .setPayload(ByteString.copyFromUtf8(payload)))))
        .getSignalTasks()
        .getResults(0);
  }

  void answer(String questionId) {
    replica.apply(
        Command.newBuilder()
            .setAnswerQuestion(
                AnswerQuestionRequest.newBuilder().setQuestionId(questionId).setAnswer("yes")));
  }

  Grant grantChild() {
    return replica.grants(agent, 1, "children").getFirst();
  }

  void kill(Grant running) {
    replica.apply(
        Command.newBuilder()
            .setFailTasks(
                FailTasksRequest.newBuilder()
                    .setAgentId(agent.getId())
                    .setEpoch(agent.getEpoch())
                    .addFailures(
                        Failure.newBuilder()
                            .setTaskId(running.getTaskId())
                            .setFence(running.getFence())
                            .setMessage("broken")
                            .setFinal(true))));
  }

  void redrive(String... ids) {
    replica.apply(
        Command.newBuilder()
            .setRedriveTasks(
                RedriveTasksRequest.newBuilder()
                    .setSelection(DeadSelection.newBuilder().addAllTaskIds(List.of(ids)))));
  }

  FleetView fleet() {
    return replica.machine.freeze().fleet("");
  }

  List<RecordedEffect> history() {
    return HistoryReads.entries(
            fleet(),
            replica.task(grant.getTaskId()).getRunId(),
            GetRunRequest.getDefaultInstance(),
            Keyed.START)
        .map(Keyed::item)
        .toList();
  }

  RecordedEffect entry(String key) {
    return history().stream().filter(entry -> entry.getKey().equals(key)).findFirst().orElseThrow();
  }

  String result(String key) {
    return entry(key).getResult().toStringUtf8();
  }
}
