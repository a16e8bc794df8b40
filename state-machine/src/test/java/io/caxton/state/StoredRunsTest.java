package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.run.RunReads;
import io.caxton.state.saga.SagaReads;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.table.Keyed;
import io.caxton.state.table.TableView;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Command;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.Grant;
import io.caxton.v1.GroupState;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.Part;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.SagaState;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitSagaRequest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs and what they wait for, across snapshot files and restarts. */
class StoredRunsTest {
  private static final ByteString REPLY = ByteString.copyFrom(new byte[8 << 10]);
  private static final long DAY_MILLIS = 86_400_000;

  @TempDir Path directory;
  private final TestReplica replica = new TestReplica();
  private SnapshotStore store;
  private long index;
  private Agent agent;

  @BeforeEach
  void begin() throws IOException {
    store = SnapshotStore.open(directory);
    agent = replica.register("worker");
  }

  @Test
  void shouldResumeSuspendedRunsThatTakeAlmostNoHeap() throws Exception {
    replica.raiseLevel();
    List<String> questions = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Grant grant = run("t" + i, 10, REPLY);
      questions.add(
          advance(grant, item("ok").setAsk(NewQuestion.newBuilder().setText("?"))).getChildId());
      replica.apply(TestReplica.release(agent, grant));
    }

    restart();

    assertThat(
            replica.machine.stateBytes()
                + replica.machine.unsavedBytes()
                - new StateMachine(Limits.BUILT_IN).stateBytes())
        .isLessThan(200 * 300);
    assertThat(replica.grants(agent, 1)).isEmpty();
    replica.apply(
        Command.newBuilder()
            .setAnswerQuestion(
                AnswerQuestionRequest.newBuilder()
                    .setQuestionId(questions.get(77))
                    .setAnswer("yes")));
    assertThat(replica.grant(agent).getTaskId()).isEqualTo("t77");
    assertThat(effects("t77")).hasSize(10).allMatch(effect -> effect.getResult().equals(REPLY));
    assertThat(table(FleetTable.QUESTIONS).count(RowKeys.open().build())).isEqualTo(199);
  }

  @Test
  void shouldMergeOnlyTheOutputOfRetainedRuns() throws Exception {
    replica.raiseLevel();
    put(Queue.newBuilder().setRetentionTasks(1));
    List<Long> streams = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Grant grant = run("t" + i, 0, REPLY);
      advance(grant, item("").setPart(Part.newBuilder().setSeq(1).setBody(REPLY)));
      streams.add(table(FleetTable.RUNS).get(replica.task("t" + i).getRunId()).getOrder());
      replica.completeOne(agent, grant);
      restart();
    }
    replica.pass(1_000);

    var merged = store.mergeBodies(replica.machine.freezeBodyRuns(), Pacer.UNLIMITED).orElseThrow();
    replica.machine.bodiesMerged(merged.inputs(), merged.output());
    restart();

    assertThat(replica.machine.bodies().get(streams.getFirst(), 1)).isEmpty();
    assertThat(replica.machine.bodies().get(streams.getLast(), 1)).isPresent();
  }

  @Test
  void shouldAbandonAnIntentWithoutReadingRecordedResults() throws Exception {
    replica.raiseLevel();
    ByteString large = ByteString.copyFrom(new byte[1 << 20]);
    Grant grant = run("t", 1, large);
    Path file = directory.resolve(restart().getPacks(0).getRun().getName());
    advance(grant, item("open").setBegin(BeginEffect.newBuilder().setNumber(1)));
    restart();
    try (RandomAccessFile corrupt = new RandomAccessFile(file.toFile(), "rw")) {
      corrupt.seek(large.size() / 2);
      corrupt.write(1);
    }

    replica.apply(TestReplica.release(agent, grant));

    assertThat(table(FleetTable.EFFECTS).get(replica.task("t").getRunId() + " 1").getState())
        .isEqualTo(EffectState.EFFECT_STATE_UNKNOWN);
    assertThatThrownBy(() -> effects("t")).isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void shouldKeepHistoryAndPayloadForTheRetentionOfTheQueue() throws Exception {
    replica.raiseLevel();
    put(Queue.newBuilder().setKeepPayload(true));
    replica.completeOne(agent, run("t", 33, ByteString.copyFrom(new byte[1 << 20])));
    put(Queue.newBuilder().setRetentionMillis(7 * DAY_MILLIS));
    restart();

    replica.pass(6 * DAY_MILLIS);
    assertThat(effects("t").size()).isEqualTo(33);
    assertThat(replica.task("t").getPayload()).isEqualTo(REPLY);

    replica.pass(DAY_MILLIS);
    restart();
    replica.pass(1_000);
    assertThat(restart().getPacksList()).isEmpty();
  }

  @Test
  void shouldDeleteHistoryBeyondTheRetainedNumberOfTasks() throws Exception {
    replica.raiseLevel();
    put(Queue.newBuilder().setRetentionTasks(1));
    replica.completeOne(agent, run("old", 3, REPLY));
    restart();

    replica.completeOne(agent, run("new", 2, REPLY));
    replica.pass(1_000);

    assertThat(table(FleetTable.EFFECTS).size()).isEqualTo(2);
    assertThat(replica.task("new").getPayload()).isEmpty();
  }

  @Test
  void shouldKeepTheRunOfARedrivenTaskWhenTheOriginalExpires() throws Exception {
    replica.raiseLevel();
    Grant grant = run("t", 2, REPLY);
    replica.pass(DAY_MILLIS);
    replica.pass(DAY_MILLIS);
    String next =
        replica
            .reply(
                Command.newBuilder()
                    .setRedriveTasks(
                        RedriveTasksRequest.newBuilder()
                            .setSelection(
                                DeadSelection.newBuilder().addTaskIds(grant.getTaskId()))))
            .getRedriveTasks()
            .getResults(0)
            .getNewTaskId();
    restart();

    replica.pass(3_600_000);
    replica.pass(1_000);

    assertThat(table(FleetTable.TASKS)).containsOnlyKeys(next);
    assertThat(effects(next)).hasSize(2);
  }

  @Test
  void shouldExpireHistoryFromBeforeTheUpgrade() throws Exception {
    replica.apply(
        Command.newBuilder()
            .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.TIMING)));
    replica.completeOne(agent, run("t", 2, REPLY));
    restart();
    replica.raiseLevel();
    restart();
    assertThat(effects("t")).hasSize(2);

    replica.pass(3_600_000);

    assertThat(restart().getPacksList()).isEmpty();
  }

  @Test
  void shouldContinueGroupsAndSagasFromFiles() throws Exception {
    replica.raiseLevel();
    NewTask task = NewTask.getDefaultInstance();
    NewSagaStep step = NewSagaStep.newBuilder().setTask(task).build();
    replica.apply(
        Command.newBuilder()
            .setSubmitGroup(
                SubmitGroupRequest.newBuilder()
                    .setGroupId("g")
                    .setGroup(NewGroup.newBuilder().addTasks(task).addTasks(task))));
    replica.apply(
        Command.newBuilder()
            .setSubmitSaga(
                SubmitSagaRequest.newBuilder().setSagaId("s").addSteps(step).addSteps(step)));

    for (int i = 0; i < 4; i++) {
      replica.completeOne(agent, replica.grant(agent));
      restart();
    }

    assertThat(table(FleetTable.GROUPS).get("g").getState())
        .isEqualTo(GroupState.GROUP_STATE_SUCCEEDED);
    assertThat(table(FleetTable.GROUP_OUTCOMES)).containsOnlyKeys("g/0", "g/1");
    assertThat(
            SagaReads.list(
                    replica.machine.freeze(),
                    ListSagasRequest.newBuilder().addStates(SagaState.SAGA_STATE_COMPLETED).build(),
                    Keyed.START)
                .map(Keyed::item))
        .hasSize(1);
    replica.pass(3_600_000);
    assertThat(restart().getPacksList()).isEmpty();
  }

  private Grant run(String id, int effects, ByteString result) {
    replica.submit(
        NewTask.newBuilder()
            .setId(id)
            .setPayload(REPLY)
            .setRetry(RetryPolicy.newBuilder().setAttemptsMax(1)));
    Grant grant = replica.grant(agent);
    for (int i = 0; i < effects; i++) {
      advance(grant, item("e" + i).setBegin(BeginEffect.newBuilder().setNumber(1)));
      advance(
          grant,
          item("e" + i)
              .setEnd(
                  EndEffect.newBuilder()
                      .setNumber(1)
                      .setState(EffectState.EFFECT_STATE_DONE)
                      .setResult(result)));
    }
    return grant;
  }

  private static RunItem.Builder item(String key) {
    return RunItem.newBuilder().setKey(key).setToken(1);
  }

  private RunResult advance(Grant grant, RunItem.Builder item) {
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder()
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .addItems(item.setTaskId(grant.getTaskId()).setFence(grant.getFence()));
    return replica
        .reply(Command.newBuilder().setAdvanceRuns(request))
        .getAdvanceRuns()
        .getResults(0);
  }

  private void put(Queue.Builder queue) {
    replica.apply(Command.newBuilder().setPutQueue(PutQueueRequest.newBuilder().setQueue(queue)));
  }

  private List<RecordedEffect> effects(String taskId) {
    return RunReads.effects(
            replica.machine.freeze().fleet(""),
            ListEffectsRequest.newBuilder().setTaskId(taskId).build(),
            Keyed.START)
        .map(Keyed::item)
        .toList();
  }

  private <V extends Message> TableView<V> table(FleetTable<V> table) {
    return replica.machine.freeze().fleet("").table(table);
  }

  private SnapshotManifest restart() throws IOException, InterruptedException {
    long digest = replica.machine.freeze().digest();
    SnapshotManifest manifest =
        store.write(replica.machine.freezeForSnapshot().source(), 1, ++index, Pacer.UNLIMITED);
    assertThat(load().freeze().digest()).isEqualTo(digest);
    // Loads again, because the digest has filled the cache.
    replica.machine = load();
    return manifest;
  }

  private StateMachine load() throws IOException {
    store = SnapshotStore.open(directory);
    return store
        .loadNewestWhole(() -> new StateLoader(Limits.BUILT_IN))
        .newest()
        .orElseThrow()
        .machine();
  }
}
