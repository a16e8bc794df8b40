package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.feed.FeedRead;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.Agent;
import io.caxton.v1.Call;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Reply;
import io.caxton.v1.ScrubClusterRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScrubRoomTest {
  private final TestReplica replica = new TestReplica();

  @BeforeEach
  void raiseLevel() {
    replica.raiseLevel();
  }

  private static Call key(String key) {
    return OutcomeKey.ofIdempotencyKey(key).keyedCall(1);
  }

  private static Command.Builder register(Call call) {
    return Command.newBuilder()
        .setRegisterAgent(RegisterAgentRequest.newBuilder().setCall(call).setAgentId("a"));
  }

  private static Command.Builder submit(String key) {
    return Command.newBuilder()
        .setSubmitTasks(
            SubmitTasksRequest.newBuilder()
                .setCall(key(key))
                .addTasks(NewTask.getDefaultInstance()));
  }

  private long request() {
    long position = replica.apply(TestReplica.command(ScrubClusterRequest.newBuilder())).position();
    replica.sweep();
    return position;
  }

  private void passGrace() {
    replica.wallMillis += ScrubRoom.GRACE_MILLIS;
    replica.sweep();
  }

  @Test
  void shouldEraseResponsesAfterTheGracePeriodWithoutApplyingRetries() {
    List<Command.Builder> earlier = List.of(register(replica.call()), register(key("k")));
    earlier.forEach(replica::apply);
    request();
    earlier.forEach(retry -> assertThat(replica.reply(retry).hasRegisterAgent()).isTrue());
    long epoch = replica.reply(register(key("later"))).getRegisterAgent().getAgent().getEpoch();

    passGrace();

    earlier.forEach(
        retry ->
            assertThat(replica.refusal(retry).getReason()).isEqualTo(ErrorReason.RESPONSE_ERASED));
    assertThat(replica.reply(register(key("later"))).hasRegisterAgent()).isTrue();
    assertThat(replica.agent("a").getEpoch()).isEqualTo(epoch);
    assertThat(replica.machine.feed().read(1, 10)).isInstanceOf(FeedRead.Compacted.class);
  }

  @Test
  void shouldKeepAResponseOnlyIfItsTaskExists() {
    replica.apply(submit("purged"));
    Agent agent = replica.register("worker");
    Grant grant = replica.grant(agent);
    replica.completeOne(agent, grant);
    replica.apply(
        TestReplica.command(
            ChangeFoundTasks.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_PURGE)
                .addStates(TaskState.TASK_STATE_COMPLETED)
                .addTaskIds(grant.getTaskId())));
    Reply first = replica.reply(submit("kept"));

    request();
    passGrace();

    assertThat(replica.reply(submit("kept")).getSubmitTasks().getResultsList())
        .isEqualTo(first.getSubmitTasks().getResultsList());
    assertThat(replica.refusal(submit("purged")).getReason())
        .isEqualTo(ErrorReason.RESPONSE_ERASED);
  }

  @Test
  void shouldNotStartBeforeAnErasureHasFinished() {
    replica.submit("t");
    replica.apply(
        TestReplica.command(
            ChangeFoundTasks.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_ERASE)
                .setFoundPosition(replica.machine.position())
                .addStates(TaskState.TASK_STATE_PENDING)
                .addTaskIds("t")));
    assertThat(
            replica
                .apply(TestReplica.command(ScrubClusterRequest.newBuilder()))
                .reply()
                .getRefusal()
                .getMessage())
        .contains("unfinished erasure");
  }

  @Test
  void shouldServeARequestDuringARoundWithTheNextRound() {
    long first = request();
    long second = request();

    passGrace();
    assertThat(replica.machine.scrub().getPreparedPosition()).isStrictlyBetween(first, second);
    passGrace();
    assertThat(replica.machine.scrub().getPreparedPosition()).isGreaterThan(second);
  }
}
