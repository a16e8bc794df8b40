package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.Inside;
import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.Completion;
import io.caxton.v1.Continuation;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.ErasureReport;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an erasure deletes, keeps and reports in particular cases. */
class RunErasureTest extends ErasureFixture {

  @Test
  void shouldKeepAChildsResultOnlyInAParentThatCanReplay() {
    startRoot();
    for (String key : List.of("early", "late")) {
      send(child(key, false));
      complete(grantChild(), Completion.newBuilder().setResult(bytes("secret")));
    }
    assertThat(erase(TaskFilter.newBuilder().setTaskId(entry("early").getChildId()))).contains("t");
    replica.completeOne(agent, grant);
    assertThat(erase(TaskFilter.newBuilder().setTaskId(entry("late").getChildId()))).isEmpty();
    assertThat(List.of(result("early"), result("late"))).containsExactly("secret", "");
  }

  @Test
  void shouldCancelTheWaitOfASurvivingParent() {
    startRoot();
    suspend(child("c", false));
    erase(TaskFilter.newBuilder().setParentTaskId("t"));
    assertThat(entry("c").getCancelled()).isTrue();
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldTellTheChildrenOfAReusedIdApart() {
    startRoot();
    String earlier = send(child("c", true)).getChildId();
    replica.completeOne(agent, grant);
    purge(replica.task("t"));
    replica.pass(1);
    startRoot();
    send(child("c", true));
    erase(TaskFilter.newBuilder().setRootTaskId("t"));
    assertThat(fleet().rows(FleetTable.TASKS).keySet()).containsExactlyInAnyOrder("t", earlier);
  }

  @Test
  void shouldReportAnOutcomeBehindAMessageThatIsStillNeeded() {
    replica.raiseLevel();
    for (String id : List.of("needed", "erased")) {
      replica.submit(NewTask.newBuilder().setId(id).setOutcomeTo("worker"));
      replica.completeOne(agent, replica.grant(agent));
    }
    erase(TaskFilter.newBuilder().setTaskId("erased"));
    assertThat(fleet().rows(FleetTable.INBOX).keySet()).containsExactly("outcomes/worker#1");
    replica.submit("unrelated");
    erase(id("unrelated"));
    erase(id("erased"));
    assertThat(List.of(isHeldUp("erased"), isHeldUp("unrelated"))).containsExactly(true, false);
    erase(id("needed"));
    assertThat(isHeldUp("erased")).isFalse();
  }

  @Test
  void shouldStopEachCommandAtTheWorkLimit() {
    startRoot();
    for (int i = 0; i < 200; i++) {
      send(child("c" + i, false));
      send(item("q" + i).setQuestion(NewQuestion.newBuilder().setText("?")));
    }
    Inside.replica(replica.machine).work().lowerTo(32 << 10);
    int[] left = {401};
    erase(
        TaskFilter.newBuilder().setTaskId("t"),
        "",
        () -> {
          int now =
              fleet().rows(FleetTable.TASKS).size() + fleet().rows(FleetTable.QUESTIONS).size();
          assertThat(left[0] - now).isBetween(0, 32);
          left[0] = now;
        });
    assertThat(left[0]).isZero();
  }

  @Test
  void shouldWithdrawTheWaitsOfARunWhoseQuestionsAreErased() {
    startRoot();
    for (int i = 0; i < 40; i++) {
      send(item("q" + i).setQuestion(NewQuestion.newBuilder().setText("?")));
    }
    Inside.replica(replica.machine).work().lowerTo(8 << 10);
    replica.completeOne(agent, grant);
    Inside.replica(replica.machine).work().lowerTo(1 << 20);
    erase(id("t"));
    assertThat(fleet().rows(FleetTable.EFFECTS)).isEmpty();
  }

  @Test
  void shouldKeepTheQuestionOfATaskThatStillExists() {
    startRoot();
    apply(found().addRemains(ErasedItem.newBuilder().setQuestionId(askedId())), "");
    assertThat(fleet().rows(FleetTable.QUESTIONS)).hasSize(1);
  }

  @Test
  void shouldSkipTheRemainsOfADeletedFleet() {
    replica.raiseLevel();
    Command command =
        TestReplica.command(
            found().setFleet("gone").addRemains(ErasedItem.newBuilder().setTaskId("t")));
    assertThat(replica.apply(command).reply().getChangeFoundTasks().getProcessed()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "worker"})
  void shouldKeepTheMessagesOfNamesakes(String outcomeTo) {
    replica.raiseLevel();
    replica.submit(NewTask.newBuilder().setId("g").setOutcomeTo(outcomeTo));
    replica.apply(
        TestReplica.command(
            AskQuestionRequest.newBuilder()
                .setQuestionId("g")
                .setAnswerTo("worker")
                .setQuestion(NewQuestion.newBuilder().setText("?"))));
    answer("g");
    submitGroup(1);
    replica.completeOne(agent, grantChild());
    replica.completeOne(agent, replica.grant(agent));
    erase(id("g"));
    assertThat(fleet().rows(FleetTable.INBOX))
        .containsOnlyKeys("outcomes/worker#1", "outcomes/worker#2");
  }

  @Test
  void shouldKeepARunThatReusesAnIdWhileTheClockStandsStill() {
    startRoot();
    replica.pass(1);
    select("t");
    startRoot();
    send(ask("q"));
    erase(id("other"));
    assertThat(fleet().rows(FleetTable.TASKS)).containsOnlyKeys("t");
    assertThat(fleet().rows(FleetTable.QUESTIONS)).hasSize(1);
  }

  @Test
  void shouldFailAGroupOnlyAfterTheErasuresLastPage() {
    submitGroup(3);
    select("g/0");
    replica.pass(1_000);
    erase(id("g/1").addStates(TaskState.TASK_STATE_PENDING));
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.TASKS)).containsOnlyKeys("g/2");
    assertThat(replica.task("g/2").getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    apply(found().addTaskIds("g/2").addStates(TaskState.TASK_STATE_PENDING), "");
    assertThat(fleet().rows(FleetTable.TASKS)).isEmpty();
  }

  @Test
  void shouldReportAGroupsMessageThatHasAnErasedResult() {
    submitGroup(3);
    for (int i = 0; i < 3; i++) {
      complete(grantChild(), Completion.newBuilder().setResult(bytes("secret")));
    }
    erase(id("g/0"));
    erase(id("g/2"));
    assertThat(List.of(isHeldUp("g/0"), isHeldUp("g/2"))).containsExactly(false, true);
    assertThat(fleet().rows(FleetTable.INBOX)).hasSize(1);
    erase(id("g/1"));
    assertThat(isHeldUp("g/2")).isFalse();
  }

  @Test
  void shouldEraseTheCopiedQuestionOfAnExpiredFork() {
    startRoot();
    answer(askedId());
    send(step("last", ""));
    replica.completeOne(agent, grant);
    assertThat(fork("last")).isEmpty();
    purge(replica.task("fork"));
    replica.pass(1_000);
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.RUNS)).hasSize(1);
    assertThat(fleet().rows(FleetTable.QUESTIONS)).hasSize(2);
    erase(id("t"));
    assertThat(fleet().rows(FleetTable.QUESTIONS)).isEmpty();
  }

  @ParameterizedTest(name = "group member: {0}")
  @ValueSource(booleans = {false, true})
  void shouldEraseTheChildOfAPurgedRedrive(boolean member) {
    startRoot();
    if (member) {
      send(item("g").setDelegate(group(1)));
      grant = grantChild();
    }
    String dead = grant.getTaskId();
    kill(grant);
    redrive(dead);
    grant = member ? grantChild() : replica.grant(agent);
    assertThat(grant.getTaskId()).isNotEqualTo(dead);
    String child = send(child("c", true)).getChildId();
    replica.completeOne(agent, grant);
    purge(replica.task(grant.getTaskId()));
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.TASKS)).containsKey(child);
    erase(id(dead));
    assertThat(fleet().rows(FleetTable.TASKS)).doesNotContainKey(child);
  }

  @Test
  void shouldEraseTheContinuedHistoryOfADeadChildThatWasJustPurged() {
    startRoot();
    send(child("c", true));
    complete(
        grantChild(), Completion.newBuilder().setContinuation(Continuation.getDefaultInstance()));
    grant = grantChild();
    send(step("s", "secret"));
    kill(grant);
    purge(replica.task(grant.getTaskId()));
    erase(id("t"));
    assertThat(rows(row -> row.contains("secret"))).isEmpty();
  }

  @Test
  void shouldEraseAnOlderMemberThatWasResumedAfterItsParentExpired() {
    replica.submit("t");
    grant = replica.grant(agent);
    send(child("c", true));
    grant = grantChild();
    Grant parent = grant;
    send(item("g").setDelegate(group(1)));
    grant = grantChild();
    send(step("s", "secret"));
    kill(grant);
    replica.completeOne(agent, parent);
    purge(replica.task(parent.getTaskId()));
    replica.pass(1_000);
    replica.raiseLevel();
    redrive(grant.getTaskId());
    assertThat(replica.task(grant.getTaskId()).getGroupId()).isEmpty();
    String namesake = parent.getTaskId() + "-of-a-client";
    replica.submit(namesake);
    erase(id("t"));
    assertThat(fleet().rows(FleetTable.TASKS).keySet()).containsExactly(namesake);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "g/0"})
  void shouldRejectAForkThatWouldReuseAnErasedOutcome(String key) {
    startRoot();
    send(key.equals("c") ? child(key, false) : item("g").setDelegate(group(1)));
    replica.completeOne(agent, grantChild());
    send(step("last", ""));
    replica.completeOne(agent, grant);
    erase(id(entry(key).getChildId()));
    assertThat(fork("last")).contains("'" + key + "', which was erased");
    assertThat(fork(key)).isEmpty();
  }

  @Test
  void shouldPreviewOnlyItsOwnSelectionAndStopWhenAbandoned() {
    startRoot();
    send(child("c", true));
    select("t");
    replica.submit("other");
    assertThat(preview(1, () -> {})).isEqualTo(ErasureReport.getDefaultInstance());
    assertThatThrownBy(
            () ->
                preview(
                    1,
                    () -> {
                      throw new CancellationException();
                    }))
        .isInstanceOf(CancellationException.class);
  }

  @Test
  void shouldSayThatAPreviewStoppedCounting() {
    replica.submit("other");
    assertThat(preview(50_001, () -> {}).getTruncated()).isTrue();
  }

  private ErasureReport preview(int copies, Runnable eachRow) {
    return ErasurePlan.preview(
        replica.machine.freeze(),
        ChangeTasksRequest.newBuilder().setPreview(true).build(),
        Collections.nCopies(copies, replica.task("other"))::stream,
        eachRow);
  }

  private String askedId() {
    send(ask("q"));
    return entry("q").getChildId();
  }

  private String fork(String key) {
    return replica
        .apply(
            TestReplica.command(
                ForkRunRequest.newBuilder()
                    .setTaskId("t")
                    .setNewTaskId("fork")
                    .setFromKey(key)
                    .setPayload(bytes("x"))))
        .reply()
        .getRefusal()
        .getMessage();
  }

  private void submitGroup(int size) {
    replica.raiseLevel();
    replica.apply(
        TestReplica.command(
            SubmitGroupRequest.newBuilder()
                .setGroupId("g")
                .setOutcomeTo("worker")
                .setGroup(group(size))));
  }

  /** Leaves the task's remains. */
  private void select(String id) {
    apply(found().addTaskIds(id).addStates(replica.task(id).getState()), "");
  }

  private boolean isHeldUp(String id) {
    return !OutcomeErasure.heldUp(replica.machine.freeze(), "", ErasurePlan.id(id(id).build()))
        .isEmpty();
  }

  private void startRoot() {
    replica.raiseLevel();
    replica.submit("t");
    grant = replica.grant(agent);
  }
}
