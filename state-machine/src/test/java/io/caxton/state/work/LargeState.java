package io.caxton.state.work;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.StateLoader;
import io.caxton.state.feed.Feed;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.task.Grants;
import io.caxton.state.testing.TestConversations;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Capability;
import io.caxton.v1.CatchUp;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.Grant;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.Overlap;
import io.caxton.v1.Performative;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Reply;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.RunItem;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.Task;
import io.caxton.v1.WriteDocumentsRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds a state with many rows of the largest size, in a snapshot that can be loaded repeatedly.
 */
final class LargeState {
  static final String AGENT = "worker";
  static final String NAME = "go";
  static final int DUE_MILLIS = 60_000;
  static final ByteString LARGEST = ByteString.copyFrom(new byte[1 << 20]);
  private static final ByteString SECOND = LARGEST.substring(16 << 10);
  private static final int LEASE_MILLIS = 3_600_000;

  enum Kind {
    READY,
    DELAYED,
    RUNNING,
    DEAD,
    COMPLETED,
    PARKED,
    SLEEPING,
    SIGNAL_WAITS,
    CACHED,
    BUFFERED_SIGNALS,
    CHILDREN,
    QUESTIONS,
    BUDGET_WAITS,
    CLEANUPS,
    RETRIED_EFFECTS,
    GROUPS,
    SAGAS,
    DOCUMENTS,
    MESSAGES,
    INTENTS,
    RACES,
    SCHEDULES
  }

  final TestReplica replica = new TestReplica();
  final SnapshotStore store;

  /** The task that a request means with each id. */
  final Map<String, Task> targets = new HashMap<>();

  private final Agent agent;
  private final List<String> members = new ArrayList<>();
  private long snapshots;

  LargeState(Path directory, Kind kind, int size, int level) throws Exception {
    store = SnapshotStore.open(directory);
    apply(
        Command.newBuilder().setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)));
    agent = register(AGENT);
    apply(
        Command.newBuilder()
            .setPutQueue(
                PutQueueRequest.newBuilder()
                    .setQueue(Queue.newBuilder().setName("default").setKeepPayload(true))));
    for (int i = 0; i < size; i++) {
      String target = add(kind, id(i));
      Task task = replica.machine.freeze().tasks("").get(target);
      if (task != null) {
        targets.put(id(i), Feed.strip(task));
      }
      replica.results.clear();
      if (replica.machine.unsavedBytes() > 32 << 20) {
        save();
      }
    }
    if (kind == Kind.RETRIED_EFFECTS) {
      fail(onlyRun());
    }
    save();
  }

  static String id(int index) {
    return "t" + index;
  }

  /** Returns the id of the task that requests should aim at. */
  private String add(Kind kind, String id) {
    NewTask.Builder task =
        NewTask.newBuilder().setId(id).setPayload(LARGEST).setLeaseMillis(LEASE_MILLIS);
    Compensation.Builder undo = Compensation.newBuilder().setQueue("undo").setPayload(SECOND);
    RunItem.Builder item = RunItem.newBuilder().setKey(id).setToken(1);
    switch (kind) {
      case READY -> replica.submit(task.setCompensation(undo).setDeadlineAfterMillis(DUE_MILLIS));
      case DELAYED ->
          replica.submit(
              task.setDelayMillis(DUE_MILLIS).setStartTimeoutMillis(DUE_MILLIS).setOrderingKey(id));
      case RUNNING -> {
        replica.submit(
            task.setCompensation(undo).setRetry(RetryPolicy.newBuilder().setAttemptsMax(1)));
        replica.grants(agent, 1);
      }
      case DEAD -> fail(run(task));
      case COMPLETED -> complete(run(task));
      case PARKED -> {
        Grant grant = run(task.setLateResults(LateResults.LATE_RESULTS_PARK));
        fail(grant);
        complete(grant);
      }
      case SLEEPING -> suspend(task, item.setSleep(StartSleep.newBuilder().setMillis(DUE_MILLIS)));
      case SIGNAL_WAITS ->
          suspend(
              task,
              item.setReceive(
                  ReceiveSignal.newBuilder().setName(NAME).setTimeoutMillis(DUE_MILLIS)));
      case CACHED -> {
        Grant grant = run(task);
        for (int i = 0; i < 100; i++) {
          advance(grant, item.setKey(id(i)).setBegin(BeginEffect.newBuilder().setNumber(1)));
        }
        item.setKey(NAME).setReceive(ReceiveSignal.newBuilder().setName(NAME));
        item.getAwaitsBuilder()
            .addKeys(NAME)
            .getSuspendBuilder()
            .setCached(true)
            .setProvisionalMillis(9L * LEASE_MILLIS)
            .setWakeMillis(DUE_MILLIS);
        advance(grant, item);
      }
      case QUESTIONS ->
          suspend(
              task,
              item.setQuestion(
                  NewQuestion.newBuilder()
                      .setTo("ops")
                      .setText("?".repeat(16 << 10))
                      .setWithinMillis(DUE_MILLIS)));
      case BUDGET_WAITS -> {
        Charge.Builder charge = Charge.newBuilder().setKey(id(0)).setUnit("tokens").setAmount(1);
        replica.submit(task.addCharges(charge));
        replica.grants(agent, 1);
      }
      case CHILDREN -> {
        suspend(
            task,
            item.setChild(
                StartChild.newBuilder()
                    .setTask(
                        NewTask.newBuilder().setQueue("children").setLeaseMillis(LEASE_MILLIS))));
        return replica.grants(agent, 1, "children").getFirst().getTaskId();
      }
      case BUFFERED_SIGNALS -> {
        advance(onlyRun(), item.setReceive(ReceiveSignal.newBuilder().setName(NAME)));
        apply(
            Command.newBuilder()
                .setSignalTasks(
                    SignalTasksRequest.newBuilder()
                        .addSignals(
                            Signal.newBuilder()
                                .setTaskId(id(0))
                                .setName(NAME)
                                .setPayload(LARGEST))));
        return id(0);
      }
      case CLEANUPS -> {
        for (int i = 0; i < 10; i++) {
          advance(
              onlyRun(),
              item.setKey(id + "-" + i)
                  .setCleanup(undo.setPayload(LARGEST.substring(0, 64 << 10))));
        }
      }
      case RETRIED_EFFECTS -> {
        advance(onlyRun(), item.setBegin(BeginEffect.newBuilder().setNumber(1)));
        advance(
            onlyRun(),
            item.setEnd(
                EndEffect.newBuilder()
                    .setNumber(1)
                    .setState(EffectState.EFFECT_STATE_FAILED)
                    .setFailure("busy")));
        advance(onlyRun(), item.setBegin(BeginEffect.newBuilder().setNumber(2)));
        advance(
            onlyRun(),
            item.setEnd(
                EndEffect.newBuilder()
                    .setNumber(2)
                    .setState(EffectState.EFFECT_STATE_DONE)
                    .setResult(LARGEST)));
      }
      case INTENTS -> {
        Grant grant = run(task.clearPayload());
        for (int i = 0; i < 100; i++) {
          advance(grant, item.setKey(id(i)).setBegin(BeginEffect.newBuilder().setNumber(1)));
        }
      }
      case RACES -> {
        members.add(id);
        advance(onlyRun(), item.setReceive(ReceiveSignal.newBuilder().setName("never")));
        if (members.size() % 5 == 0) {
          advance(
              onlyRun(),
              item.setKey("any-" + id)
                  .setJoin(JoinEntries.newBuilder().addAllKeys(members))
                  .setWait(true));
        }
        return id(0);
      }
      case SCHEDULES ->
          apply(
              Command.newBuilder()
                  .setPutSchedule(
                      PutScheduleRequest.newBuilder()
                          .setSchedule(
                              Schedule.newBuilder()
                                  .setId(id)
                                  .setOverlap(Overlap.OVERLAP_ALLOW)
                                  .setCatchUp(CatchUp.CATCH_UP_ALL)
                                  .setCatchUpMax(1_000)
                                  .setSpec(
                                      ScheduleSpec.newBuilder()
                                          .setEvery(
                                              ScheduleSpec.Every.newBuilder()
                                                  .setEveryMillis(1_000)))
                                  .setTask(
                                      NewTask.newBuilder()
                                          .setPayload(LARGEST.substring(0, 64 << 10))))));
      case GROUPS -> {
        NewGroup.Builder group =
            NewGroup.newBuilder()
                .setNeeded(1)
                .addTasks(NewTask.newBuilder().setQueue("first").setLeaseMillis(LEASE_MILLIS))
                .addAllTasks(
                    Collections.nCopies(
                        250, NewTask.newBuilder().setPayload(LARGEST.substring(0, 4_000)).build()));
        apply(
            Command.newBuilder()
                .setSubmitGroup(SubmitGroupRequest.newBuilder().setGroupId(id).setGroup(group)));
        return replica.grants(agent, 1, "first").getFirst().getTaskId();
      }
      case SAGAS -> {
        apply(
            Command.newBuilder()
                .setSubmitSaga(
                    SubmitSagaRequest.newBuilder()
                        .setSagaId(id)
                        .addSteps(
                            NewSagaStep.newBuilder()
                                .setTask(NewTask.newBuilder().setLeaseMillis(LEASE_MILLIS))
                                .setCompensation(undo))
                        .addSteps(NewSagaStep.newBuilder().setTask(task.clearId()))));
        replica.grants(agent, 1);
        return id + "/1";
      }
      case DOCUMENTS ->
          apply(
              Command.newBuilder()
                  .setWriteDocuments(
                      WriteDocumentsRequest.newBuilder()
                          .addWrites(
                              DocumentWrite.newBuilder()
                                  .setKey(id)
                                  .setValue(LARGEST)
                                  .setTtlMillis(DUE_MILLIS))));
      case MESSAGES -> {
        register(id);
        apply(Command.newBuilder().setOpenConversation(TestConversations.opening(agent, id)));
        NewMessage.Builder[] messages = new NewMessage.Builder[200];
        Arrays.fill(
            messages,
            NewMessage.newBuilder()
                .setConversationId(id)
                .setToCapability(NAME)
                .setPerformative(Performative.PERFORMATIVE_INFORM)
                .setTtlMillis(2L * LEASE_MILLIS));
        apply(TestConversations.sending(agent, messages));
      }
    }
    return id;
  }

  private Agent register(String id) {
    return apply(
            Command.newBuilder()
                .setRegisterAgent(
                    RegisterAgentRequest.newBuilder()
                        .setAgentId(id)
                        .setLeaseMillis(LEASE_MILLIS)
                        .addCapabilities(Capability.newBuilder().setName(NAME))))
        .getRegisterAgent()
        .getAgent();
  }

  private Grant run(NewTask.Builder task) {
    replica.submit(task);
    return replica.grant(agent);
  }

  private Grant onlyRun() {
    return replica
        .machine
        .task("", id(0))
        .map(task -> Grants.remaining(task, replica.tick))
        .orElseGet(() -> run(NewTask.newBuilder().setId(id(0)).setLeaseMillis(LEASE_MILLIS)));
  }

  private void advance(Grant grant, RunItem.Builder item) {
    Reply reply =
        apply(
            Command.newBuilder()
                .setAdvanceRuns(
                    AdvanceRunsRequest.newBuilder()
                        .setAgentId(AGENT)
                        .setEpoch(1)
                        .addItems(item.setTaskId(grant.getTaskId()).setFence(grant.getFence()))));
    assertThat(reply.getAdvanceRuns().getResults(0).getRefusal().getMessage()).isEmpty();
  }

  private void suspend(NewTask.Builder task, RunItem.Builder item) {
    Grant grant = run(task);
    advance(grant, item.setWait(true));
    apply(TestReplica.release(agent, grant));
  }

  private void fail(Grant grant) {
    apply(
        Command.newBuilder()
            .setFailTasks(
                FailTasksRequest.newBuilder()
                    .setAgentId(AGENT)
                    .setEpoch(1)
                    .addFailures(
                        Failure.newBuilder()
                            .setTaskId(grant.getTaskId())
                            .setFence(grant.getFence())
                            .setFinal(true))));
  }

  private void complete(Grant grant) {
    Command.Builder command = TestReplica.complete(agent, grant);
    command.getCompleteTasksBuilder().getCompletionsBuilder(0).setResult(LARGEST);
    apply(command);
  }

  private Reply apply(Command.Builder command) {
    Reply reply = replica.reply(command);
    assertThat(reply.getRefusal().getMessage()).isEmpty();
    return reply;
  }

  void save() throws Exception {
    SnapshotView view = replica.machine.freezeForSnapshot();
    SnapshotManifest manifest = store.write(view.source(), 1, ++snapshots, Pacer.UNLIMITED);
    view.bodiesDurable(store.newBodies(manifest, view.bodies()));
    replica.machine.packed(view, store.newSections(manifest, view.packs()));
    store.retain(1);
  }

  /** Returns to the state that was saved last. */
  void load() throws Exception {
    replica.machine =
        store
            .loadNewestWhole(() -> new StateLoader(Limits.BUILT_IN))
            .newest()
            .orElseThrow()
            .machine();
    replica.results.clear();
  }
}
