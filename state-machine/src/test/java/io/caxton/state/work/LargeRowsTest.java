package io.caxton.state.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.Batches;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.result.Result;
import io.caxton.state.snapshot.run.SpillFiles;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.DeadResult;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.FireSchedule;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.Schedule;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LargeRowsTest {
  private static final int ROWS = 40;
  private static final List<String> IDS =
      IntStream.range(0, ROWS).mapToObj(LargeState::id).toList();

  @TempDir Path directory;

  @Test
  void shouldWakeRunsWithoutRewritingTheirInputs() throws Exception {
    TestReplica replica =
        new LargeState(directory, LargeState.Kind.SLEEPING, 3, FeatureLevel.NEWEST).replica;

    replica.pass(LargeState.DUE_MILLIS);
    Result claim = replica.apply(TestReplica.claim(replica.agent(LargeState.AGENT), 1));

    assertThat(claim.grantedTasks().getFirst().getPayload().equals(LargeState.LARGEST)).isTrue();
    assertThat(replica.machine.unsavedBytes()).isLessThan(32 << 10);
  }

  @Test
  void shouldMoveTheInputsOfAnEarlierLevelInBoundedSteps() throws Exception {
    TestReplica replica =
        new LargeState(directory, LargeState.Kind.SLEEPING, ROWS, FeatureLevel.TENANTS).replica;
    replica.raiseLevel();

    replica.pass(LargeState.DUE_MILLIS);
    assertThat(replica.machine.unsavedBytes()).isLessThan(20 << 20);
    replica.sweep();
    replica.sweep();

    assertThat(IDS)
        .allMatch(
            id ->
                TaskPhase.isReady(replica.task(id))
                    && replica.task(id).getPayload().equals(LargeState.LARGEST));
  }

  @Test
  void shouldReplayAnUnboundedSweepOfAnEarlierLevelThroughScratchFiles() throws Exception {
    LargeState state = new LargeState(directory, LargeState.Kind.SLEEPING, 8, FeatureLevel.TENANTS);
    state.replica.pass(LargeState.DUE_MILLIS);
    long digest = state.replica.machine.freeze().digest();
    state.load();
    SpillFiles spill = state.store.newSpillFiles(() -> 2 << 20);
    state.replica.machine.spillTo(spill);

    state.replica.sweep();
    State spilled = state.replica.machine.freeze();
    assertThat(spilled.digest()).isEqualTo(digest);
    spill.snapshotBegan();
    state.save();
    spill.snapshotInstalled();
    state.store.openFiles().closeDeleted(0, Duration.ZERO);

    assertThat(state.replica.machine.freeze().digest()).isEqualTo(digest);
    assertThatThrownBy(() -> spilled.task("", "t7"))
        .as("the row was in a scratch file, which is closed now")
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void shouldContinueASplitBatchWhenItsCallIsRepeatedAfterARestart() throws Exception {
    LargeState state = new LargeState(directory, LargeState.Kind.DEAD, ROWS, FeatureLevel.NEWEST);
    TestReplica replica = state.replica;
    Command.Builder redrive =
        Command.newBuilder()
            .setRedriveTasks(
                RedriveTasksRequest.newBuilder()
                    .setCall(replica.call())
                    .setSelection(DeadSelection.newBuilder().addAllTaskIds(IDS)));
    assertThat(replica.apply(redrive).reply().hasRemainder()).isTrue();
    state.save();
    state.load();

    List<DeadResult> results = replica.reply(redrive).getRedriveTasks().getResultsList();

    assertThat(results).extracting(DeadResult::getTaskId).isEqualTo(IDS);
    assertThat(results)
        .allMatch(
            result -> replica.task(result.getNewTaskId()).getPayload().equals(LargeState.LARGEST));
    assertThat(replica.reply(redrive).getRedriveTasks().getResultsList()).isEqualTo(results);
    assertThat(replica.machine.freeze().tasks("").size()).isEqualTo(2 * ROWS);
  }

  @Test
  void shouldSkipTheCommandsThatExceedTheWorkOfOneRecord() throws Exception {
    TestReplica replica =
        new LargeState(directory, LargeState.Kind.DEAD, 1, FeatureLevel.NEWEST).replica;
    Command[] forks = new Command[100];
    Arrays.fill(
        forks,
        Command.newBuilder().setForkRun(ForkRunRequest.newBuilder().setTaskId("t0")).build());

    List<Result> results = replica.applyAll(forks);

    assertThat(results.getLast().reply()).isEqualTo(Batches.RECORD_FULL);
    assertThat(replica.machine.unsavedBytes()).isLessThan(70 << 20);
    assertThat(replica.apply(forks[0]).reply().getForkRun().getCreated()).isTrue();
  }

  @Test
  void shouldSubmitTheLargestCatchUpOfASchedule() throws Exception {
    TestReplica replica =
        new LargeState(directory, LargeState.Kind.SCHEDULES, 1, FeatureLevel.NEWEST).replica;
    Schedule schedule = replica.machine.freeze().schedules("").get("t0");
    FireSchedule.Builder fire =
        FireSchedule.newBuilder()
            .setScheduleId("t0")
            .setRevision(schedule.getRevision())
            .setInstant(schedule.getNextInstant());
    for (int i = 0; i < 1_000; i++) {
      replica.wallMillis += 1_000;
      fire.addDue(replica.wallMillis);
    }

    replica.apply(
        Command.newBuilder().setFireSchedule(fire.setNextInstant(replica.wallMillis + 1_000)));

    assertThat(replica.machine.freeze().tasks("").size()).isEqualTo(1_000);
    assertThat(replica.machine.unsavedBytes()).isLessThan(66 << 20);
  }
}
