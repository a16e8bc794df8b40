package io.caxton.state.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangedTasks;
import io.caxton.v1.Command;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One thing done to all tasks that meet a filter. */
class ChangeFoundTest {
  private final TestReplica replica = new TestReplica();

  /** What the leader does: finds, and then changes what it found. */
  private ChangedTasks change(ChangeTasksRequest.Builder request) {
    return apply(request.build(), find(request.build()));
  }

  private List<String> find(ChangeTasksRequest request) {
    return ChangeableTasks.list(replica.machine.freeze(), request, Keyed.START)
        .map(Keyed::item)
        .map(Task::getId)
        .toList();
  }

  private ChangedTasks apply(ChangeTasksRequest request, List<String> found) {
    return replica
        .reply(
            Command.newBuilder()
                .setChangeFoundTasks(
                    ChangeFoundTasks.newBuilder()
                        .addAllTaskIds(found)
                        .setChange(request.getChange())
                        .setPriority(request.getPriority())
                        .addAllStates(ChangeableTasks.states(request))))
        .getChangeFoundTasks();
  }

  private static ChangeTasksRequest.Builder of(TaskChange change, TaskFilter.Builder filter) {
    return ChangeTasksRequest.newBuilder().setChange(change).setFilter(filter);
  }

  private static TaskFilter.Builder all() {
    return TaskFilter.newBuilder();
  }

  private void die(Agent agent, Grant grant) {
    replica.reply(
        Command.newBuilder()
            .setFailTasks(
                FailTasksRequest.newBuilder()
                    .setAgentId(agent.getId())
                    .setEpoch(agent.getEpoch())
                    .addFailures(
                        Failure.newBuilder()
                            .setTaskId(grant.getTaskId())
                            .setFence(grant.getFence())
                            .setFinal(true))));
  }

  @Test
  void shouldCancelByPrefixAndAge() {
    // given
    replica.submit("a-old", "b-old");
    replica.pass(10_000);
    replica.submit("a-new");

    // when
    ChangedTasks changed =
        change(of(TaskChange.TASK_CHANGE_CANCEL, all().setIdPrefix("a-").setAgeMinMillis(10_000)));

    // then
    assertThat(changed.getChanged()).isEqualTo(1);
    assertThat(replica.task("a-old").getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    assertThat(replica.task("b-old").getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
    assertThat(replica.task("a-new").getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
  }

  @Test
  void shouldLeaveAloneWhatIsNotAnyMoreAsItWasLookedFor() {
    // given pending tasks are found, and one is granted meanwhile
    replica.submit("x", "y");
    ChangeTasksRequest request =
        of(TaskChange.TASK_CHANGE_CANCEL, all().addStates(TaskState.TASK_STATE_PENDING)).build();
    List<String> found = find(request);
    replica.grant(replica.register("a"));

    // when
    ChangedTasks changed = apply(request, found);

    // then the second time there is nothing left to do
    assertThat(changed.getChanged()).isEqualTo(1);
    assertThat(replica.task("x").getState()).isEqualTo(TaskState.TASK_STATE_RUNNING);
    assertThat(apply(request, found)).isEqualTo(ChangedTasks.getDefaultInstance());
  }

  @Test
  void shouldPurgeEndedTasksOutOfTheMiddleAndRedriveOnlyDeadLetters() {
    // given three that completed and two that died
    replica.submit("c1", "c2", "c3", "d1", "d2");
    Agent agent = replica.register("a");
    List<Grant> grants = replica.grants(agent, 5);
    grants.subList(0, 3).forEach(grant -> replica.completeOne(agent, grant));
    grants.subList(3, 5).forEach(grant -> die(agent, grant));

    // when
    ChangedTasks purged = change(of(TaskChange.TASK_CHANGE_PURGE, all().setIdPrefix("c2")));
    ChangedTasks redriven = change(of(TaskChange.TASK_CHANGE_REDRIVE, all()));
    ChangedTasks again = change(of(TaskChange.TASK_CHANGE_REDRIVE, all()));

    // then
    assertThat(purged.getChanged()).isEqualTo(1);
    assertThat(replica.machine.freeze().tasks("")).doesNotContainKey("c2").containsKey("c3");
    assertThat(redriven.getChanged()).isEqualTo(2);
    assertThat(again.getChanged()).isZero();
    assertThat(replica.grants(agent, 5)).hasSize(2);

    // when the rest goes by its time
    replica.pass(3_600_000);

    // then
    assertThat(replica.machine.freeze().tasks("")).doesNotContainKeys("c1", "c3", "d1", "d2");
  }

  @Test
  void shouldGiveAnotherPriorityAtTheEndOfItsLine() {
    // given
    replica.submit("first", "second", "third");
    replica.submit(NewTask.newBuilder().setId("urgent").setPriority(5));

    // when
    ChangeTasksRequest.Builder request =
        of(TaskChange.TASK_CHANGE_PRIORITY, all().setIdPrefix("second")).setPriority(5);
    assertThat(change(request).getChanged()).isEqualTo(1);
    assertThat(change(request).getChanged()).isZero();

    // then
    assertThat(replica.grants(replica.register("a"), 4))
        .extracting(Grant::getTaskId)
        .containsExactly("urgent", "second", "first", "third");
  }
}
