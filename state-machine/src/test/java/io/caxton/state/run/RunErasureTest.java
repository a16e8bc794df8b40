package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.caxton.state.Inside;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.deadletter.ChangeableTasks;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.Continuation;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.ErasureReport;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.Label;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Part;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.StartChild;
import io.caxton.v1.StoredRun;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every user field of a tree has its marker. After an erasure, no row or live body may have it. */
class RunErasureTest extends RunFixture {
  @TempDir Path directory;
  private Random random;
  private int number;

  /** The roots' ids by their markers. Ids are reused. */
  private final Map<String, String> roots = new TreeMap<>();

  private final List<Grant> held = new ArrayList<>();

  static long[] seeds() {
    return Seeds.of(RunErasureTest.class, Seeds.rounds(2, 20));
  }

  @Override
  @BeforeEach
  void grantTask() {
    replica.raiseLevel(FeatureLevel.SAFEGUARDS - 1);
    agent = replica.register("worker");
    putBudget(tokens("all", 1_000_000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldEraseGeneratedTreesAndNothingElse(long seed) throws Exception {
    random = new Random(seed);
    SnapshotStore store = SnapshotStore.open(directory);
    boolean upgraded = random.nextBoolean();
    // These trees are stored as release 7c72a15c stored them.
    for (int i = 0; upgraded && i < 200; i++) {
      act(true);
    }
    replica.raiseLevel();
    if (random.nextBoolean()) {
      Inside.replica(replica.machine).work().lowerTo(8 << 10);
    }
    for (int round = 1; round <= 4 || !roots.isEmpty(); round++) {
      for (int i = 0; round <= 4 && i < 100; i++) {
        act(upgraded);
      }
      if (round == 3) {
        SnapshotView view = replica.machine.freezeForSnapshot();
        replica.machine.packed(
            view,
            store.newSections(store.write(view.source(), 1, round, Pacer.UNLIMITED), view.packs()));
      }
      if (roots.isEmpty()) {
        continue;
      }
      String marker = pick(List.copyOf(roots.keySet()));
      String id = roots.remove(marker);
      TaskFilter.Builder filter = TaskFilter.newBuilder();
      if (replica
          .machine
          .freeze()
          .task("", id)
          .filter(root -> root.getLabelsList().contains(label(marker)))
          .isPresent()) {
        filter.setTaskId(id);
      } else {
        // The history of a purged root has no labels, and goes with a sweep within a second.
        replica.wallMillis += 1_000;
        while (replica.sweep() > 0) {
          replica.wallMillis += 1_000;
        }
        filter.addLabels(label(marker));
      }
      int busy = round <= 4 ? 3 : 0;
      erase(filter, marker, () -> IntStream.range(0, busy).forEach(i -> act(upgraded)));
      assertThat(rows(row -> row.contains(marker))).as("seed %d", seed).isEmpty();
      assertThat(
              OutcomeErasure.find(
                  replica.machine.freeze(),
                  "",
                  List.of(0L),
                  message -> text(message).contains(marker),
                  message -> false))
          .isEmpty();
    }
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.BUDGETS).values())
        .singleElement()
        .matches(budget -> budget.getReserved() == 0);
    for (FleetTable<?> table : FleetTable.ALL) {
      if (!List.of("agents", "queues", "budgets", "conversations", "recoveries")
          .contains(table.name())) {
        assertThat(fleet().rows(table)).as(table.name()).isEmpty();
      }
    }
    assertThat(replica.machine.freeze().conversations("").values())
        .allMatch(row -> row.getFirstSeq() > row.getLastSeq());
    FrozenBodies bodies = Inside.replica(replica.machine).bodies().freeze();
    bodies.forEachNew(
        (stream, seq, array, offset, length) ->
            assertThat(bodies.liveness().isLive(stream, seq)).isFalse());
  }

  @Test
  void shouldEraseARedriveThatWasResumedLater() throws Exception {
    shouldEraseGeneratedTreesAndNothingElse(78286410120648L);
  }

  @Test
  void shouldKeepAChildsResultOnlyInAParentThatCanReplay() {
    startRoot();
    for (String key : List.of("early", "late")) {
      send(child(key, false));
      complete(grantChild(), Completion.newBuilder().setResult(bytes("secret")));
    }
    assertThat(erase(TaskFilter.newBuilder().setTaskId(entry("early").getChildId()))).contains("t");
    replica.completeOne(agent, grant);
    assertThat(erase(TaskFilter.newBuilder().setTaskId(entry("late").getChildId()))).isEmpty();
    assertThat(List.of(result("early"), result("late"))).containsExactly("secret", "");
  }

  @Test
  void shouldCancelTheWaitOfASurvivingParent() {
    startRoot();
    suspend(child("c", false));
    erase(TaskFilter.newBuilder().setParentTaskId("t"));
    assertThat(entry("c").getCancelled()).isTrue();
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldTellTheChildrenOfAReusedIdApart() {
    startRoot();
    String earlier = send(child("c", true)).getChildId();
    replica.completeOne(agent, grant);
    purge(replica.task("t"));
    replica.pass(1);
    startRoot();
    send(child("c", true));
    erase(TaskFilter.newBuilder().setRootTaskId("t"));
    assertThat(fleet().rows(FleetTable.TASKS).keySet()).containsExactlyInAnyOrder("t", earlier);
  }

  @Test
  void shouldReportAnOutcomeBehindAMessageThatIsStillNeeded() {
    replica.raiseLevel();
    for (String id : List.of("needed", "erased")) {
      replica.submit(NewTask.newBuilder().setId(id).setOutcomeTo("worker"));
      replica.completeOne(agent, replica.grant(agent));
    }
    erase(TaskFilter.newBuilder().setTaskId("erased"));
    assertThat(fleet().rows(FleetTable.INBOX).keySet()).containsExactly("outcomes/worker#1");
    replica.submit("unrelated");
    erase(id("unrelated"));
    erase(id("erased"));
    assertThat(List.of(isHeldUp("erased"), isHeldUp("unrelated"))).containsExactly(true, false);
    erase(id("needed"));
    assertThat(isHeldUp("erased")).isFalse();
  }

  @Test
  void shouldStopEachCommandAtTheWorkLimit() {
    startRoot();
    for (int i = 0; i < 200; i++) {
      send(child("c" + i, false));
      send(item("q" + i).setQuestion(NewQuestion.newBuilder().setText("?")));
    }
    Inside.replica(replica.machine).work().lowerTo(32 << 10);
    int[] left = {401};
    erase(
        TaskFilter.newBuilder().setTaskId("t"),
        "",
        () -> {
          int now =
              fleet().rows(FleetTable.TASKS).size() + fleet().rows(FleetTable.QUESTIONS).size();
          assertThat(left[0] - now).isBetween(0, 32);
          left[0] = now;
        });
    assertThat(left[0]).isZero();
  }

  @Test
  void shouldWithdrawTheWaitsOfARunWhoseQuestionsAreErased() {
    startRoot();
    for (int i = 0; i < 40; i++) {
      send(item("q" + i).setQuestion(NewQuestion.newBuilder().setText("?")));
    }
    Inside.replica(replica.machine).work().lowerTo(8 << 10);
    replica.completeOne(agent, grant);
    Inside.replica(replica.machine).work().lowerTo(1 << 20);
    erase(id("t"));
    assertThat(fleet().rows(FleetTable.EFFECTS)).isEmpty();
  }

  @Test
  void shouldKeepTheQuestionOfATaskThatStillExists() {
    startRoot();
    apply(found().addRemains(ErasedItem.newBuilder().setQuestionId(askedId())), "");
    assertThat(fleet().rows(FleetTable.QUESTIONS)).hasSize(1);
  }

  @Test
  void shouldSkipTheRemainsOfADeletedFleet() {
    replica.raiseLevel();
    Command command =
        TestReplica.command(
            found().setFleet("gone").addRemains(ErasedItem.newBuilder().setTaskId("t")));
    assertThat(replica.apply(command).reply().getChangeFoundTasks().getProcessed()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "worker"})
  void shouldKeepTheMessagesOfNamesakes(String outcomeTo) {
    replica.raiseLevel();
    replica.submit(NewTask.newBuilder().setId("g").setOutcomeTo(outcomeTo));
    replica.apply(
        TestReplica.command(
            AskQuestionRequest.newBuilder()
                .setQuestionId("g")
                .setAnswerTo("worker")
                .setQuestion(NewQuestion.newBuilder().setText("?"))));
    answer("g");
    submitGroup(1);
    replica.completeOne(agent, grantChild());
    replica.completeOne(agent, replica.grant(agent));
    erase(id("g"));
    assertThat(fleet().rows(FleetTable.INBOX))
        .containsOnlyKeys("outcomes/worker#1", "outcomes/worker#2");
  }

  @Test
  void shouldKeepARunThatReusesAnIdWhileTheClockStandsStill() {
    startRoot();
    replica.pass(1);
    select("t");
    startRoot();
    send(ask("q"));
    erase(id("other"));
    assertThat(fleet().rows(FleetTable.TASKS)).containsOnlyKeys("t");
    assertThat(fleet().rows(FleetTable.QUESTIONS)).hasSize(1);
  }

  @Test
  void shouldFailAGroupOnlyAfterTheErasuresLastPage() {
    submitGroup(3);
    select("g/0");
    replica.pass(1_000);
    erase(id("g/1").addStates(TaskState.TASK_STATE_PENDING));
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.TASKS)).containsOnlyKeys("g/2");
    assertThat(replica.task("g/2").getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    apply(found().addTaskIds("g/2").addStates(TaskState.TASK_STATE_PENDING), "");
    assertThat(fleet().rows(FleetTable.TASKS)).isEmpty();
  }

  @Test
  void shouldReportAGroupsMessageThatHasAnErasedResult() {
    submitGroup(3);
    for (int i = 0; i < 3; i++) {
      complete(grantChild(), Completion.newBuilder().setResult(bytes("secret")));
    }
    erase(id("g/0"));
    erase(id("g/2"));
    assertThat(List.of(isHeldUp("g/0"), isHeldUp("g/2"))).containsExactly(false, true);
    assertThat(fleet().rows(FleetTable.INBOX)).hasSize(1);
    erase(id("g/1"));
    assertThat(isHeldUp("g/2")).isFalse();
  }

  @Test
  void shouldEraseTheCopiedQuestionOfAnExpiredFork() {
    startRoot();
    answer(askedId());
    send(step("last", ""));
    replica.completeOne(agent, grant);
    assertThat(fork("last")).isEmpty();
    purge(replica.task("fork"));
    replica.pass(1_000);
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.RUNS)).hasSize(1);
    assertThat(fleet().rows(FleetTable.QUESTIONS)).hasSize(2);
    erase(id("t"));
    assertThat(fleet().rows(FleetTable.QUESTIONS)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "g/0"})
  void shouldRejectAForkThatWouldReuseAnErasedOutcome(String key) {
    startRoot();
    send(key.equals("c") ? child(key, false) : item("g").setDelegate(group(1)));
    replica.completeOne(agent, grantChild());
    send(step("last", ""));
    replica.completeOne(agent, grant);
    erase(id(entry(key).getChildId()));
    assertThat(fork("last")).contains("'" + key + "', which was erased");
    assertThat(fork(key)).isEmpty();
  }

  @Test
  void shouldPreviewOnlyItsOwnSelectionAndStopWhenAbandoned() {
    startRoot();
    send(child("c", true));
    select("t");
    replica.submit("other");
    assertThat(preview(1, () -> {})).isEqualTo(ErasureReport.getDefaultInstance());
    assertThatThrownBy(
            () ->
                preview(
                    1,
                    () -> {
                      throw new CancellationException();
                    }))
        .isInstanceOf(CancellationException.class);
  }

  @Test
  void shouldSayThatAPreviewStoppedCounting() {
    replica.submit("other");
    assertThat(preview(50_001, () -> {}).getTruncated()).isTrue();
  }

  private ErasureReport preview(int copies, Runnable eachRow) {
    return ErasurePlan.preview(
        replica.machine.freeze(),
        ChangeTasksRequest.newBuilder().setPreview(true).build(),
        Collections.nCopies(copies, replica.task("other"))::stream,
        eachRow);
  }

  private String askedId() {
    send(ask("q"));
    return entry("q").getChildId();
  }

  private String fork(String key) {
    return replica
        .apply(
            TestReplica.command(
                ForkRunRequest.newBuilder()
                    .setTaskId("t")
                    .setNewTaskId("fork")
                    .setFromKey(key)
                    .setPayload(bytes("x"))))
        .reply()
        .getRefusal()
        .getMessage();
  }

  private static NewGroup.Builder group(int size) {
    return NewGroup.newBuilder()
        .addAllTasks(Collections.nCopies(size, NewTask.newBuilder().setQueue("children").build()));
  }

  private void submitGroup(int size) {
    replica.raiseLevel();
    replica.apply(
        TestReplica.command(
            SubmitGroupRequest.newBuilder()
                .setGroupId("g")
                .setOutcomeTo("worker")
                .setGroup(group(size))));
  }

  /** Leaves the task's remains. */
  private void select(String id) {
    apply(found().addTaskIds(id).addStates(replica.task(id).getState()), "");
  }

  private boolean isHeldUp(String id) {
    return !OutcomeErasure.heldUp(replica.machine.freeze(), "", ErasurePlan.id(id(id).build()))
        .isEmpty();
  }

  private static TaskFilter.Builder id(String id) {
    return TaskFilter.newBuilder().setTaskId(id);
  }

  private void startRoot() {
    replica.raiseLevel();
    replica.submit("t");
    grant = replica.grant(agent);
  }

  private List<String> erase(TaskFilter.Builder filter) {
    return erase(filter, "", () -> {});
  }

  /**
   * Plays the leader, whose plans are out of date when they are applied. Returns the parents that
   * keep a copy.
   */
  private List<String> erase(TaskFilter.Builder filter, String marker, Runnable meanwhile) {
    ChangeTasksRequest request =
        ChangeTasksRequest.newBuilder()
            .setChange(TaskChange.TASK_CHANGE_ERASE)
            .setFilter(filter)
            .build();
    List<String> ids =
        ChangeableTasks.list(replica.machine.freeze(), request, Keyed.START)
            .map(row -> row.item().getId())
            .toList();
    apply(found().addAllStates(ChangeableTasks.states(request)).addAllTaskIds(ids), marker);
    List<String> keptBy = new ArrayList<>();
    for (int round = 0; round < 1_000; round++) {
      ErasurePlan plan = ErasurePlan.next(replica.machine.freeze(), request);
      keptBy.addAll(plan.keptBy());
      ChangeFoundTasks.Builder command =
          found().addAllRemains(plan.items()).addAllErasures(plan.erasures());
      meanwhile.run();
      if (command.getRemainsCount() == 0) {
        return keptBy;
      }
      apply(command, marker);
      replica.pass(1);
    }
    throw new AssertionError("the erasure does not end");
  }

  private ChangeFoundTasks.Builder found() {
    return ChangeFoundTasks.newBuilder()
        .setChange(TaskChange.TASK_CHANGE_ERASE)
        .setFoundPosition(replica.machine.position());
  }

  private void apply(ChangeFoundTasks.Builder command, String marker) {
    Predicate<String> others = row -> row.contains("mark-") && !row.contains(marker);
    Set<String> before = rows(others);
    Set<String> tasks = Set.copyOf(fleet().rows(FleetTable.TASKS).keySet());
    replica.reply(Command.newBuilder().setChangeFoundTasks(command));
    assertThat(rows(others)).isEqualTo(before);
    assertThat(fleet().rows(FleetTable.TASKS).keySet()).as("no cleanup starts").isSubsetOf(tasks);
  }

  private Set<String> rows(Predicate<String> wanted) {
    FleetView fleet = fleet();
    return FleetTable.ALL.stream()
        .flatMap(
            table ->
                fleet.rows(table).entrySet().stream()
                    .map(row -> table.name() + ' ' + row.getKey() + ' ' + text(row.getValue())))
        .filter(wanted)
        .collect(Collectors.toSet());
  }

  private void act(boolean upgraded) {
    replica.wallMillis += 100;
    replica.sweep();
    List<Task> tasks =
        fleet().rows(FleetTable.TASKS).values().stream()
            .sorted(Comparator.comparing(Task::getId))
            .toList();
    String id = "r" + random.nextInt(4);
    if (!fleet().rows(FleetTable.TASKS).containsKey(id) && random.nextInt(4) == 0) {
      String marker = "mark-" + number++ + "-x";
      NewTask.Builder root =
          task(marker)
              .setId(id)
              .addLabels(label(marker))
              .setOutcomeTo(id.equals("r0") ? "worker" : "");
      if (!upgraded) {
        root.addCaps(SpendingCap.newBuilder().setUnit("tokens").setAmount(100_000));
      }
      replica.submit(root);
      roots.put(marker, id);
    }
    held.removeIf(
        each ->
            tasks.stream()
                .noneMatch(
                    task -> task.getFence() == each.getFence() && TaskPhase.isGranted(task)));
    if (held.size() < 4) {
      held.addAll(replica.grants(agent, 1, "children"));
    }
    if (!held.isEmpty()) {
      grant = pick(held);
      handle(upgraded);
    }
    if (!tasks.isEmpty()) {
      operate(pick(tasks), upgraded);
    }
  }

  private void handle(boolean upgraded) {
    String marker = grant.getPayload().toStringUtf8().trim();
    String key = marker + number++;
    NewQuestion.Builder question =
        NewQuestion.newBuilder().setText(marker).setPermits(marker).setNoticeQueue("notices");
    switch (random.nextInt(16)) {
      case 0, 1, 2 ->
          send(
              item(key)
                  .setChild(
                      StartChild.newBuilder()
                          .setTask(task(marker))
                          .setDetached(random.nextBoolean())));
      case 3 ->
          send(
              item(key)
                  .setDelegate(
                      NewGroup.newBuilder().addTasks(task(marker)).addTasks(task(marker))));
      case 4 -> send(step(key, marker));
      case 5 -> send(begin(key, tokens("all", 5)));
      case 6 -> send(item(key).setQuestion(question));
      case 7 -> {
        send(item(key).setAsk(question));
        replica.apply(TestReplica.release(agent, grant));
      }
      case 8 -> send(item(key).setCleanup(Compensation.newBuilder().setPayload(content(marker))));
      case 9 -> send(item("").setPart(Part.newBuilder().setSeq(number).setBody(content(marker))));
      case 10 ->
          replica.apply(
              TestReplica.command(
                  SignalTasksRequest.newBuilder()
                      .addSignals(
                          Signal.newBuilder()
                              .setTaskId(grant.getTaskId())
                              .setId(key)
                              .setName("go")
                              .setPayload(content(marker)))));
      case 11 -> send(receive(key).setWait(true));
      case 12 -> kill(grant);
      default -> {
        Completion.Builder completion = Completion.newBuilder().setResult(content(marker));
        complete(
            grant,
            !upgraded && random.nextInt(3) == 0
                ? completion.setContinuation(Continuation.getDefaultInstance())
                : completion);
      }
    }
  }

  private void operate(Task task, boolean upgraded) {
    boolean isRoot = task.getId().matches("r[0-9]");
    switch (random.nextInt(12)) {
      case 0 ->
          replica.apply(
              TestReplica.command(CancelTasksRequest.newBuilder().addTaskIds(task.getId())));
      case 1 -> redrive(task.getId());
      case 2 -> {
        if (isRoot) {
          replica.apply(
              TestReplica.command(
                  ForkRunRequest.newBuilder()
                      .setTaskId(task.getId())
                      .setPayload(bytes(task.getLabels(0).getValue()))));
        }
      }
      case 3, 4, 5 -> {
        // Older rows bridge one expired generation, and a message needs its task to be found.
        StoredRun parent = fleet().row(FleetTable.RUNS, task.getParentRunId());
        if (TaskPhase.isFinished(task)
            && task.getOutcomeTo().isEmpty()
            && (!upgraded
                || (parent != null
                    && parent.getSubject().matches("r[0-9]")
                    && task.getState() != TaskState.TASK_STATE_DEAD
                    && task.getRedrivenFrom().isEmpty()))) {
          purge(task);
        }
      }
      default -> {}
    }
  }

  private void purge(Task task) {
    replica.apply(
        TestReplica.command(
            ChangeFoundTasks.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_PURGE)
                .addStates(task.getState())
                .addTaskIds(task.getId())));
  }

  private void complete(Grant running, Completion.Builder completion) {
    replica.apply(
        TestReplica.command(
            CompleteTasksRequest.newBuilder()
                .setAgentId(agent.getId())
                .setEpoch(agent.getEpoch())
                .addCompletions(
                    completion.setTaskId(running.getTaskId()).setFence(running.getFence()))));
  }

  private NewTask.Builder task(String marker) {
    NewTask.Builder task =
        NewTask.newBuilder()
            .setQueue("children")
            .setPayload(content(marker))
            .setFairnessKey(marker)
            .addCharges(tokens("all", 1));
    if (random.nextInt(4) == 0) {
      task.setOrderingKey(marker)
          .setCompensation(Compensation.newBuilder().setPayload(content(marker)));
    }
    return task;
  }

  private ByteString content(String marker) {
    return bytes(marker + " ".repeat(random.nextInt(8) == 0 ? TaskContent.INLINE_BYTES_MAX : 0));
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private static Label label(String marker) {
    return Label.newBuilder().setKey("customer").setValue(marker).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static String text(MessageLite row) {
    return row.toByteString().toString(StandardCharsets.ISO_8859_1);
  }
}
