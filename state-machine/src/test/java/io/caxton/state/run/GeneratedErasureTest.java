package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.Inside;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.Compensation;
import io.caxton.v1.Completion;
import io.caxton.v1.Continuation;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Part;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.StartChild;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every user field of a tree has its marker. After an erasure, no row or live body may have it. */
class GeneratedErasureTest extends ErasureFixture {
  @TempDir Path directory;
  private Random random;
  private int number;

  /** The roots' ids by their markers. Ids are reused. */
  private final Map<String, String> roots = new TreeMap<>();

  private final List<Grant> held = new ArrayList<>();
  private final Set<String> purged = new HashSet<>();

  static long[] seeds() {
    return Seeds.of(GeneratedErasureTest.class, Seeds.rounds(2, 20));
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
      sweepPurgedHistories();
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

  /** A purge leaves a history to the next sweeps, and may have cut its only link to the tree. */
  private void sweepPurgedHistories() {
    for (int sweeps = 0;
        fleet().rows(FleetTable.RUNS).values().stream()
            .map(StoredRun::getSubject)
            .anyMatch(id -> purged.contains(id) && fleet().row(FleetTable.TASKS, id) == null);
        sweeps++) {
      assertThat(sweeps).as("sweeps that a purged history outlasts").isLessThan(50);
      replica.pass(1_000);
    }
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
          purged.add(task.getId());
        }
      }
      default -> {}
    }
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
}
