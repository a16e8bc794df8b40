package io.caxton.state.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Effect;
import io.caxton.state.task.read.StuckTasks;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.DeadFilter;
import io.caxton.v1.DeadResult;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.Grant;
import io.caxton.v1.ItemResult;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.RedriveTasksResponse;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The work limits of the feature levels that store payloads in the rows of tasks. */
class LargeTasksTest {
  private static final int TASKS = 70;
  private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[1 << 20]);
  private final TestReplica replica = new TestReplica();

  @Test
  void shouldSweepAllTasksBeforeTheUpgrade() {
    submit(NewTask.newBuilder().setDelayMillis(1));
    assertThat(replica.pass(1)).isEqualTo(TASKS);
  }

  @Test
  void shouldSweepInSeveralCommands() {
    replica.raiseLevel(FeatureLevel.TENANTS);
    submit(NewTask.newBuilder().setDelayMillis(1));
    replica.tick++;
    assertThat(IntStream.range(0, 6).map(i -> replica.sweep()))
        .containsExactly(16, 16, 16, 16, 6, 0);
  }

  @Test
  void shouldSuspendAndWakeBudgetWaitersInSeveralCommands() {
    replica.raiseLevel(FeatureLevel.TENANTS);
    Agent agent = replica.register("a");
    submit(
        NewTask.newBuilder().addCharges(Charge.newBuilder().setKey("k").setUnit("u").setAmount(2)));
    assertThat(replica.grants(agent, 1)).isEmpty();
    assertThat(delayed()).isEqualTo(16);
    replica.grants(agent, 1);
    assertThat(unfit()).isEqualTo(TASKS);
    putBudget(1);
    assertThat(unfit()).isEqualTo(TASKS);

    putBudget(1_000);

    assertThat(unfit()).isZero();
    assertThat(delayed()).isEqualTo(16);
    replica.pass(1_000);
    assertThat(delayed()).isZero();
  }

  @Test
  void shouldRedriveByFilterInPages() {
    submitDeadLetters();
    RedriveTasksResponse page =
        redrive(DeadSelection.newBuilder().setFilter(DeadFilter.getDefaultInstance()));
    assertThat(page.getResultsCount()).isEqualTo(16);
    assertThat(page.getNextOrder()).isPositive();
    assertThat(replica.task(page.getResults(0).getNewTaskId()).getPayload()).isEqualTo(PAYLOAD);
  }

  @Test
  void shouldRejectIdsBeyondTheLimitOfOneRedrive() {
    submitDeadLetters();
    DeadSelection.Builder all = DeadSelection.newBuilder();
    IntStream.range(0, TASKS).forEach(i -> all.addTaskIds("t" + i));
    assertThat(redrive(all).getResultsList()).filteredOn(DeadResult::hasRefusal).hasSize(7);
  }

  @Test
  void shouldLimitThePayloadsThatRunAtOneAgent() {
    replica.raiseLevel(FeatureLevel.TENANTS);
    Agent agent = replica.register("a");
    List<Grant> grants = new ArrayList<>();
    for (int i = 0; i < 130; i++) {
      replica.submit(NewTask.newBuilder().setPayload(PAYLOAD));
      grants.addAll(replica.grants(agent, 1));
    }

    assertThat(grants).hasSize(128);
    assertThat(replica.grants(replica.register("b"), 1)).hasSize(1);
    assertThat(replica.apply(TestReplica.complete(agent, grants.getFirst())).effects())
        .contains(new Effect.AgentFree("default", "a"));
    assertThat(replica.grants(agent, 1)).hasSize(1);
  }

  @Test
  void shouldRejectIdsBeyondTheLimitOfOneCancellation() {
    replica.raiseLevel(FeatureLevel.TENANTS);
    submit(NewTask.newBuilder().setCompensation(Compensation.newBuilder().setQueue("undo")));
    Command.Builder all = Command.newBuilder();
    IntStream.range(0, TASKS).forEach(i -> all.getCancelTasksBuilder().addTaskIds("t" + i));

    assertThat(replica.reply(all).getCancelTasks().getResultsList())
        .filteredOn(ItemResult::hasRefusal)
        .hasSize(6);
    replica.apply(all);
    assertThat(replica.task("t69").getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
  }

  private void submit(NewTask.Builder task) {
    for (int i = 0; i < TASKS; i++) {
      replica.submit(task.setId("t" + i).setPayload(PAYLOAD));
    }
  }

  private void submitDeadLetters() {
    submit(NewTask.newBuilder().setTotalTimeoutMillis(1));
    replica.pass(1);
    replica.raiseLevel(FeatureLevel.TENANTS);
  }

  private RedriveTasksResponse redrive(DeadSelection.Builder selection) {
    return replica
        .reply(
            Command.newBuilder()
                .setRedriveTasks(RedriveTasksRequest.newBuilder().setSelection(selection)))
        .getRedriveTasks();
  }

  private void putBudget(long limit) {
    replica.apply(
        Command.newBuilder()
            .setPutBudget(
                PutBudgetRequest.newBuilder()
                    .setLimit(Charge.newBuilder().setKey("k").setUnit("u").setAmount(limit))));
  }

  private long delayed() {
    return replica.machine.freeze().queue("", "default").orElseThrow().getDelayedTasks();
  }

  private long unfit() {
    return StuckTasks.of(replica.machine.freeze()).count(StuckTasks.Cause.NEVER_FITS_BUDGET);
  }
}
