package io.caxton.state.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.caxton.state.Commands;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Effect;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Reply;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a task's trace is for: to be kept and told, and to change nothing else. */
class TraceTest {
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
  private static final String OTHER = "00-4bf92f3577b34da6a3ce929d0e0e4737-00f067aa0ba902b7-01";

  private final TestReplica replica = new TestReplica();

  @BeforeEach
  void raiseLevel() {
    replica.raiseLevel();
  }

  private static NewTask.Builder task(String traceparent) {
    return NewTask.newBuilder().setId("x").setTraceparent(traceparent);
  }

  @Test
  void shouldRecognizeATaskThatWasSubmittedBeforeAnUpgrade() {
    TestReplica upgraded = new TestReplica();
    upgraded.apply(
        Command.newBuilder()
            .setRaiseFeatureLevel(
                RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.TIMING - 1)));
    upgraded.register("a");
    upgraded.submit(task(TRACE).setOutcomeTo("a"));
    upgraded.raiseLevel();
    assertThat(
            upgraded.submit(
                task(TRACE).setOutcomeTo("a"),
                task(OTHER).setOutcomeTo("a"),
                task(TRACE).setOutcomeTo("a").setPriority(1)))
        .extracting(SubmitResult::hasRefusal)
        .containsExactly(false, false, true);
  }

  @Test
  void shouldTellEachMoveOfATaskThatHasOne() {
    // given
    Agent agent = replica.register("a");
    replica.submit(task(TRACE));
    replica.submit("without");

    // when
    replica.grants(agent, 2);
    replica.pass(10_000);

    // then
    List<Effect.TaskMoved> moves =
        replica.results.stream()
            .flatMap(result -> result.effects().stream())
            .filter(Effect.TaskMoved.class::isInstance)
            .map(Effect.TaskMoved.class::cast)
            .toList();
    assertThat(moves)
        .extracting(move -> move.before().getState(), move -> move.after().getState())
        .containsExactly(
            tuple(TaskState.TASK_STATE_UNSPECIFIED, TaskState.TASK_STATE_PENDING),
            tuple(TaskState.TASK_STATE_PENDING, TaskState.TASK_STATE_RUNNING),
            tuple(TaskState.TASK_STATE_RUNNING, TaskState.TASK_STATE_PENDING));
    assertThat(moves).allMatch(move -> move.after().getTraceparent().equals(TRACE));
  }

  @Test
  void shouldKnowATaskAgainThatIsSubmittedInAnotherTrace() {
    replica.submit(task(TRACE));

    assertThat(replica.submit(task(OTHER)).getFirst().hasSubmitted()).isTrue();
    assertThat(replica.submit(task("")).getFirst().getSubmitted().getCreated()).isFalse();
    assertThat(replica.submit(task(TRACE).setPriority(1)).getFirst().hasRefusal()).isTrue();
    assertThat(replica.task("x").getTraceparent()).isEqualTo(TRACE);
  }

  @Test
  void shouldKnowASagaAgainThatIsSubmittedInAnotherTrace() {
    assertThat(saga(TRACE).getSubmitSaga().getCreated()).isTrue();
    assertThat(saga(OTHER).getSubmitSaga().getSagaId()).isEqualTo("s");
    assertThat(replica.task("s/1").getTraceparent()).isEqualTo(TRACE);
  }

  private Reply saga(String traceparent) {
    return replica.reply(
        Command.newBuilder()
            .setSubmitSaga(
                SubmitSagaRequest.newBuilder()
                    .setCall(replica.call())
                    .setSagaId("s")
                    .addSteps(
                        NewSagaStep.newBuilder()
                            .setTask(NewTask.newBuilder().setTraceparent(traceparent)))));
  }

  @Test
  void shouldGoOnInWhatUndoesTheTask() {
    Agent agent = replica.register("a");
    replica.submit(task(TRACE).setCompensation(Compensation.getDefaultInstance()));
    replica.grant(agent);

    replica.apply(
        Command.newBuilder().setCancelTasks(CancelTasksRequest.newBuilder().addTaskIds("x")));

    assertThat(replica.task("x/undo").getTraceparent()).isEqualTo(TRACE);
  }

  /** Other builds of the cluster may not know what it is. */
  @Test
  void shouldTakeItForContentBelowItsLevel() {
    TestReplica old = new TestReplica();
    old.submit(task(TRACE));

    assertThat(old.task("x").getTraceparent()).isEmpty();
    assertThat(old.submit(task(OTHER)).getFirst().hasRefusal()).isTrue();
  }

  @Test
  void shouldRefuseWhatIsNoTrace() {
    for (String wrong : List.of("x", TRACE.toUpperCase(Locale.ROOT), TRACE + "-x")) {
      Command command =
          Command.newBuilder()
              .setSubmitTasks(
                  SubmitTasksRequest.newBuilder().setCall(replica.call()).addTasks(task(wrong)))
              .build();

      assertThat(Commands.check(command).orElseThrow().getField())
          .isEqualTo("tasks[0].traceparent");
    }
  }
}
