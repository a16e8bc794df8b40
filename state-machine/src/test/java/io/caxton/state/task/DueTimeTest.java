package io.caxton.state.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.Commands;
import io.caxton.state.task.read.StuckTasks;
import io.caxton.state.task.read.TaskExplanation;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskRemark;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DueTimeTest {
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

  @Test
  void shouldBeReadyAfterDowntimeWithItsWholeStartTimeout() {
    long due = replica.wallMillis + 40_000;
    replica.submit(task().setDueWallMillis(due).setStartTimeoutMillis(1_000));
    assertThat(replica.machine.nextDeadlineWallMillis()).isEqualTo(due);
    replica.wallMillis += 3_600_000;
    replica.sweep();
    replica.pass(999);
    assertThat(explain().getRemarks(0).getKind()).isEqualTo(TaskRemark.Kind.KIND_READY);
    replica.pass(1);
    assertThat(replica.task("t").getFailures(0).getCause()).isEqualTo("start_timeout");
  }

  @Test
  void shouldWaitWhileOnlyTheTickAdvances() {
    long due = replica.wallMillis + 40_000;
    replica.submit(task().setDueWallMillis(due).setStartTimeoutMillis(1_000));
    replica.tick += 200_000;
    replica.sweep();
    assertThat(explain().getRemarks(0).getText())
        .isEqualTo("The task is due at 2023-11-14T22:14:00Z.");
    assertThat(explain().getNextWallMillis()).isEqualTo(due);
    assertThat(StuckTasks.of(replica.machine.freeze()).counts()).isEmpty();
  }

  @Test
  void shouldHoldUpItsOrderingKeyAndAcceptARepeatedSubmit() {
    NewTask.Builder first =
        task()
            .setOrderingKey("k")
            .setDueWallMillis(replica.wallMillis + 500)
            .setDeadlineAfterMillis(900);
    replica.submit(first, task().setId("second").setOrderingKey("k"));
    replica.pass(499);
    assertThat(replica.grants(agent, 2)).isEmpty();
    assertThat(replica.submit(first).getFirst().hasSubmitted()).isTrue();
    replica.pass(1);
    assertThat(replica.grants(agent, 2)).extracting(Grant::getTaskId).containsExactly("t");
    assertThat(replica.task("t").getDeadlineWallMillis()).isEqualTo(replica.wallMillis + 400);
  }

  @Test
  void shouldBeReadyImmediatelyIfItsTimeHasPassed() {
    replica.submit(task().setDueWallMillis(replica.wallMillis - 1));
    assertThat(replica.grants(agent, 1)).hasSize(1);
  }

  @Test
  void shouldRejectOtherUnitsAndContradictions() {
    long now = replica.wallMillis;
    for (NewTask.Builder bad :
        List.of(
            task().setDueWallMillis(now / 1_000),
            task().setDueWallMillis(Long.MAX_VALUE),
            task().setDueWallMillis(now).setDelayMillis(1),
            task().setDueWallMillis(now).setDeadlineWallMillis(now))) {
      Command submit =
          Command.newBuilder()
              .setSubmitTasks(SubmitTasksRequest.newBuilder().setCall(replica.call()).addTasks(bad))
              .build();
      assertThat(Commands.check(submit).map(Refusal::getField))
          .contains("tasks[0].due_wall_millis");
    }
  }
}
