package io.caxton.state.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.Commands;
import io.caxton.state.task.read.TaskExplanation;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.Failure;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.TaskRemark;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RetryDelayTest {
  private final TestReplica replica = new TestReplica();
  private Agent agent;

  @BeforeEach
  void start() {
    replica.raiseLevel();
    agent = replica.register("a");
  }

  private ExplainTaskResponse explain() {
    return TaskExplanation.of(replica.machine.freeze(), "", replica.task("t"), OptionalInt.empty());
  }

  private static NewTask.Builder task() {
    return NewTask.newBuilder().setId("t");
  }

  private Command.Builder fail(long delay) {
    Grant grant = replica.grant(agent);
    return Command.newBuilder()
        .setFailTasks(
            FailTasksRequest.newBuilder()
                .setCall(replica.call())
                .setAgentId("a")
                .setEpoch(agent.getEpoch())
                .addFailures(
                    Failure.newBuilder()
                        .setTaskId(grant.getTaskId())
                        .setFence(grant.getFence())
                        .setDelayMillis(delay)));
  }

  private long delay(String id) {
    return replica.task(id).getNotBeforeTick() - replica.tick;
  }

  @Test
  void shouldReplaceTheBackoffAndStillChargeTheAttempt() {
    replica.submit(
        task().setRetry(RetryPolicy.newBuilder().setAttemptsMax(2).setBackoffMaxMillis(100)));
    replica.apply(fail(2_000));
    replica.pass(1_999);
    assertThat(replica.grants(agent, 1)).isEmpty();
    replica.pass(1);
    replica.apply(fail(2_000));
    assertThat(replica.task("t").getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
  }

  @Test
  void shouldDelayAReleaseWithoutChargingItOrBlamingAnEarlierFailure() {
    replica.submit(task());
    replica.apply(fail(1));
    replica.pass(1);
    Command.Builder release = TestReplica.release(agent, replica.grant(agent));
    release.getReleaseTasksBuilder().getReleasesBuilder(0).setDelayMillis(30_000);
    replica.apply(release);
    assertThat(delay("t")).isEqualTo(30_000);
    assertThat(replica.task("t").getAttemptsCharged()).isOne();
    assertThat(explain().getRemarks(0).getKind()).isEqualTo(TaskRemark.Kind.KIND_DELAYED);
  }

  @Test
  void shouldDelayACompensation() {
    replica.submit(
        task()
            .setRetry(RetryPolicy.newBuilder().setAttemptsMax(1))
            .setCompensation(Compensation.getDefaultInstance()));
    replica.apply(fail(0));
    replica.apply(fail(90_000));
    assertThat(delay("t/undo")).isEqualTo(90_000);
  }

  @Test
  void shouldRejectADelayOnAFinalFailure() {
    replica.submit(task());
    Command.Builder fail = fail(5);
    fail.getFailTasksBuilder().getFailuresBuilder(0).setFinal(true);
    assertThat(Commands.check(fail.build()).map(Refusal::getField))
        .contains("failures[0].delay_millis");
  }

  @Test
  void shouldNotCapAnExplicitBackoffByAnInheritedMaximum() {
    replica.submit(task().setRetry(RetryPolicy.newBuilder().setBackoffInitialMillis(300_000)));
    replica.apply(fail(0));
    assertThat(delay("t")).isBetween(240_000L, 300_000L);
  }

  @Test
  void shouldChargeAReleaseOnlyJustBeforeTheAttemptTimesOut() {
    replica.submit(task().setAttemptTimeoutMillis(2_000));
    for (int millis : List.of(1_000, 1_900)) {
      Grant grant = replica.grant(agent);
      replica.pass(millis);
      replica.apply(TestReplica.release(agent, grant));
    }
    assertThat(replica.task("t").getFailuresList())
        .extracting(FailedAttempt::getCause)
        .containsExactly("attempt_timeout");
  }
}
