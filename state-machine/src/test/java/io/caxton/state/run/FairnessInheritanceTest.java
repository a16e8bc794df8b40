package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.testing.TestSagas;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.TriggerScheduleRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tasks that Caxton creates for a tenant have its fairness key. */
class FairnessInheritanceTest extends RunFixture {
  private static final NewTask OF_ACME = NewTask.newBuilder().setFairnessKey("acme").build();

  private void start(NewTask.Builder task) {
    replica.submit(task.setId("parent"));
    assertThat(resumes()).isTrue();
  }

  private List<String> keysOfReadyTasks() {
    return replica.grants(agent, 9, "default", "children").stream()
        .map(next -> replica.task(next.getTaskId()).getFairnessKey())
        .toList();
  }

  @Test
  void shouldPassTheKeyToChildrenThatHaveNone() {
    start(OF_ACME.toBuilder());
    send(child("child", false));
    send(
        item("group")
            .setDelegate(
                NewGroup.newBuilder()
                    .addTasks(NewTask.getDefaultInstance())
                    .addTasks(NewTask.newBuilder().setFairnessKey("own"))));
    assertThat(keysOfReadyTasks()).containsExactly("acme", "own", "acme");
  }

  @Test
  void shouldPassTheKeyToCompensationsAndCleanups() {
    start(OF_ACME.toBuilder().setCompensation(Compensation.getDefaultInstance()));
    send(item("cleanup").setCleanup(Compensation.getDefaultInstance()));
    replica.apply(
        Command.newBuilder().setCancelTasks(CancelTasksRequest.newBuilder().addTaskIds("parent")));
    assertThat(keysOfReadyTasks()).containsExactly("acme", "acme");
  }

  @Test
  void shouldPassTheKeyToForksAndRedrives() {
    start(OF_ACME.toBuilder());
    send(step("first", ""));
    kill(grant);
    replica.apply(
        Command.newBuilder()
            .setForkRun(ForkRunRequest.newBuilder().setTaskId("parent").setFromKey("first")));
    redrive("parent");
    assertThat(keysOfReadyTasks()).containsExactly("acme", "acme");
  }

  @Test
  void shouldPassTheKeyOfASagaStepToItsCompensation() {
    replica.apply(
        Command.newBuilder()
            .setSubmitSaga(
                TestSagas.request(
                    "saga",
                    TestSagas.step(1).toBuilder().setTask(OF_ACME).build(),
                    TestSagas.step(1).toBuilder().clearCompensation().build())));
    replica.completeOne(agent, replica.grant(agent));
    kill(replica.grant(agent));
    assertThat(keysOfReadyTasks()).containsExactly("acme");
  }

  @Test
  void shouldPassTheKeyOfAScheduleToItsTasks() {
    replica.apply(
        Command.newBuilder()
            .setPutSchedule(
                PutScheduleRequest.newBuilder()
                    .setSchedule(
                        Schedule.newBuilder()
                            .setId("s")
                            .setTask(OF_ACME)
                            .setSpec(
                                ScheduleSpec.newBuilder()
                                    .setEvery(
                                        ScheduleSpec.Every.newBuilder().setEveryMillis(60_000))))));
    replica.apply(
        Command.newBuilder()
            .setTriggerSchedule(TriggerScheduleRequest.newBuilder().setScheduleId("s")));
    assertThat(keysOfReadyTasks()).containsExactly("acme");
  }
}
