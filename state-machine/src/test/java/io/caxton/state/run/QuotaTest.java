package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.testing.TestConversations;
import io.caxton.state.testing.TestMemory;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.Part;
import io.caxton.v1.SetQuotaRequest;
import io.caxton.v1.StartChild;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.WriteDocumentsRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotaTest extends RunFixture {
  private static final NewTask TASK = NewTask.newBuilder().setQueue("children").build();
  private static final long BYTES = 10_000;

  private void limit(long tasks, long bytes) {
    replica.apply(
        Command.newBuilder()
            .setSetQuota(
                SetQuotaRequest.newBuilder().setWaitingTasks(tasks).setStoredBytes(bytes)));
  }

  private boolean rejects(Command.Builder command) {
    return replica.reply(command).toString().contains("QUOTA_EXCEEDED");
  }

  private CommitRequest.Builder commit() {
    return CommitRequest.newBuilder().setAgentId(agent.getId()).setEpoch(agent.getEpoch());
  }

  private List<Command.Builder> submissions(String id) {
    return List.of(
        Command.newBuilder()
            .setSubmitTasks(SubmitTasksRequest.newBuilder().addTasks(TASK.toBuilder().setId(id))),
        Command.newBuilder()
            .setSubmitGroup(
                SubmitGroupRequest.newBuilder()
                    .setGroupId("g" + id)
                    .setGroup(NewGroup.newBuilder().addTasks(TASK))),
        Command.newBuilder()
            .setSubmitSaga(
                SubmitSagaRequest.newBuilder()
                    .setSagaId("s" + id)
                    .addSteps(NewSagaStep.newBuilder().setTask(TASK))),
        Command.newBuilder().setCommit(commit().setWriter(id).setNumber(1).addTasks(TASK)),
        Command.newBuilder()
            .setForkRun(
                ForkRunRequest.newBuilder()
                    .setTaskId("t")
                    .setNewTaskId("f" + id)
                    .setFromKey("a")
                    .setPayload(ByteString.EMPTY)));
  }

  private static Command.Builder document(int bytes) {
    return Command.newBuilder()
        .setWriteDocuments(
            WriteDocumentsRequest.newBuilder()
                .addWrites(
                    DocumentWrite.newBuilder()
                        .setKey("d")
                        .setValue(ByteString.copyFrom(new byte[bytes]))));
  }

  @Test
  void shouldAcceptThePartOfABatchThatFits() {
    limit(2, 0);
    List<SubmitResult> results =
        replica.submit(TASK.toBuilder(), TASK.toBuilder(), TASK.toBuilder());
    assertThat(results).extracting(SubmitResult::hasRefusal).containsExactly(false, false, true);
    assertThat(results.getLast().getRefusal().getMessage())
        .contains("\"default\"", "waiting_tasks", "2 of 2");
    grantChild();
    replica.submit("next");
  }

  @Test
  void shouldRejectEverySubmissionButNotItsRepeat() {
    send(step("a", ""));
    kill(grant);
    assertThat(submissions("old")).noneMatch(this::rejects);
    limit(5, 0);
    assertThat(submissions("new")).allMatch(this::rejects);
    assertThat(submissions("old")).noneMatch(this::rejects);
    redrive("t");
    assertThat(replica.task("t").getRedrivenFrom()).isEmpty();
    limit(0, BYTES);
    assertThat(submissions("new")).allMatch(command -> rejects(command.setStoredBytes(BYTES)));
    assertThat(submissions("old")).noneMatch(command -> rejects(command.setStoredBytes(BYTES)));
    redrive("t");
    assertThat(replica.task("t").getRedrivenFrom()).isNotEmpty();
  }

  @Test
  void shouldLetAFullFleetShrinkAndItsRunningWorkWrite() {
    limit(0, BYTES);
    TestMemory memory = new TestMemory(replica);
    assertThat(rejects(document(100))).isFalse();
    assertThat(rejects(document(101).setStoredBytes(BYTES))).isTrue();
    assertThat(rejects(document(100).setStoredBytes(BYTES))).isFalse();
    assertThat(rejects(TestMemory.command(memory.appending(agent, "e")).setStoredBytes(BYTES)))
        .isFalse();
    assertThat(rejects(TestMemory.command(memory.appending(agent, "e")).setStoredBytes(2 * BYTES)))
        .isTrue();
    replica.apply(TestReplica.complete(agent, grant).setStoredBytes(9 * BYTES));
    assertThat(rejects(TestMemory.command(memory.appending(agent, "e")).setStoredBytes(BYTES)))
        .isTrue();
    assertThat(
            rejects(
                memory.putting(agent, memory.begin(agent), 0, new byte[9]).setStoredBytes(BYTES)))
        .isFalse();
  }

  @Test
  void shouldHoldBackAParentOnlyWhileTheQueueOfItsChildIsFull() {
    limit(1, 0);
    replica.submit("filler");
    assertThat(send(child("a", false)).hasRefusal()).isFalse();
    assertThat(send(child("a", false)).hasRefusal()).isFalse();
    assertThat(send(child("b", false)).getRefusal().getReason())
        .isEqualTo(ErrorReason.QUOTA_EXCEEDED);
    assertThat(
            send(item("g").setDelegate(NewGroup.newBuilder().addTasks(TASK)))
                .getRefusal()
                .getReason())
        .isEqualTo(ErrorReason.QUOTA_EXCEEDED);
    grantChild();
    assertThat(send(child("b", false)).hasRefusal()).isFalse();
    CommitRequest.Builder end =
        commit()
            .addCompletions(Completion.newBuilder().setTaskId("t").setFence(grant.getFence()))
            .addTasks(TASK);
    assertThat(rejects(Command.newBuilder().setCommit(end.clone().addTasks(TASK)))).isTrue();
    assertThat(replica.reply(Command.newBuilder().setCommit(end)).hasCommit()).isTrue();
  }

  @Test
  void shouldAllowOneChildInAQueueThatIsFullOfParents() {
    limit(1, 0);
    replica.submit("parent");
    StartChild own = StartChild.newBuilder().setTask(NewTask.getDefaultInstance()).build();
    assertThat(send(item("a").setChild(own)).hasRefusal()).isFalse();
    assertThat(send(item("b").setChild(own)).hasRefusal()).isTrue();
  }

  @Test
  void shouldCountEveryKindOfData() {
    TestMemory memory = new TestMemory(replica);
    String text = "x".repeat(5_000);
    ByteString bytes = ByteString.copyFromUtf8(text);
    replica.apply(Command.newBuilder().setOpenConversation(TestConversations.opening(agent, "c")));
    for (Runnable write :
        List.<Runnable>of(
            () -> replica.submit(TASK.toBuilder().setPayload(bytes)),
            () -> replica.apply(document(5_000)),
            () -> memory.append(agent, text),
            () -> replica.apply(memory.putting(agent, memory.begin(agent), 0, bytes.toByteArray())),
            () ->
                replica.apply(
                    TestConversations.sending(
                        agent, TestConversations.message("c", agent.getId(), text))),
            () -> send(step("s", text)),
            () -> send(item("").setPart(Part.newBuilder().setSeq(1).setBody(bytes))),
            () -> signal("id", text))) {
      long before = fleet().storedBytes();
      write.run();
      assertThat(fleet().storedBytes() - before).isBetween(5_000L, 5_500L);
    }
  }
}
