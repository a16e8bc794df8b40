package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.limit.Limits;
import io.caxton.state.pack.PackPart;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.Agent;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.CountTasksResponse.StateCount;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotPack;
import io.caxton.v1.SnapshotRun;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tasks that wait deep in a queue, or have ended, once a snapshot has them in a file. */
class PacksTest {
  private static final int TASKS = 3_000;

  /** Few tasks of a queue are kept as messages. */
  private static final Limits LIMITS =
      new Limits(9, 9, 9, 9, 9, 9_999, 16, 1 << 20, 10, ConversationLimits.BUILT_IN, 9, 1_000);

  @TempDir Path directory;
  private final TestReplica replica = new TestReplica(LIMITS);
  private SnapshotStore store;
  private long index;

  @BeforeEach
  void begin() throws IOException {
    store = SnapshotStore.open(directory);
    replica.raiseLevel();
  }

  private void submit(int from, int to) {
    for (int i = from; i < to; i += 500) {
      List<NewTask.Builder> tasks = new ArrayList<>();
      for (int j = i; j < Math.min(to, i + 500); j++) {
        tasks.add(
            NewTask.newBuilder()
                .setId("t" + j)
                .setPayload(ByteString.copyFrom(new byte[j % 97 == 0 ? 70_000 : j % 300])));
      }
      replica.submit(tasks.toArray(NewTask.Builder[]::new));
    }
  }

  private SnapshotManifest snapshot() throws IOException, InterruptedException {
    List<PackPart> plan = replica.machine.planCompaction(Long.MAX_VALUE);
    if (!plan.isEmpty()) {
      replica.machine.compacted(plan, store.compact(plan, Pacer.UNLIMITED));
    }
    SnapshotView view = replica.machine.freezeForSnapshot();
    SnapshotManifest manifest = store.write(view.source(), 1, ++index, Pacer.UNLIMITED);
    replica.machine.packed(view, store.newSections(manifest, view.packs()));
    store.retain(2);
    return manifest;
  }

  private void restart() throws IOException {
    replica.machine =
        store.loadNewestWhole(() -> new StateLoader(LIMITS)).newest().orElseThrow().machine();
  }

  private void finish(Agent worker, int from, int to) {
    for (int i = from; i < to; ) {
      List<Grant> grants = replica.grants(worker, Math.min(100, to - i));
      assertThat(grants).isNotEmpty();
      for (Grant grant : grants) {
        assertThat(grant.getTaskId()).isEqualTo("t" + i++);
      }
      replica.apply(TestReplica.complete(worker, grants.toArray(Grant[]::new)));
    }
  }

  @Test
  void shouldClaimInOrderFromTheFilesAcrossStarts() throws Exception {
    // given
    Agent worker = replica.register("worker");
    submit(0, TASKS);
    long emptyBytes = new StateMachine(LIMITS).stateBytes();
    long before = replica.machine.stateBytes() + replica.machine.unsavedBytes() - emptyBytes;

    // when
    SnapshotManifest first = snapshot();
    submit(TASKS, 2 * TASKS);
    SnapshotManifest second = snapshot();

    // then
    assertThat(replica.machine.stateBytes() - emptyBytes).isLessThan(before / 10);
    assertThat(replica.machine.unsavedBytes()).isZero();
    assertThat(first.getPacksList()).hasSize(1);
    assertThat(second.getPacksList()).hasSize(2);
    assertThat(second.getPacks(0).getRun()).isEqualTo(first.getPacks(0).getRun());
    finish(worker, 0, TASKS / 2);
    long digest = replica.machine.freeze().digest();
    snapshot();
    assertThat(replica.machine.freeze().digest()).isEqualTo(digest);
    restart();
    assertThat(replica.machine.freeze().digest()).isEqualTo(digest);
    finish(worker, TASKS / 2, 2 * TASKS);
    assertThat(replica.grants(worker, 1)).isEmpty();
  }

  @Test
  void shouldWriteATrickleOfTasksAFewTimesOnlyIntoFewFiles() throws Exception {
    // given
    Agent worker = replica.register("worker");
    Set<SnapshotRun> written = new HashSet<>();

    // when
    for (int from = 0; from < 1_000; from += 10) {
      submit(from, from + 10);
      List<SnapshotPack> packs = snapshot().getPacksList();
      packs.forEach(pack -> written.add(pack.getRun()));
      assertThat(packs).hasSizeLessThan(16);
    }

    // then
    assertThat(written.stream().mapToLong(SnapshotRun::getEntries).sum()).isLessThan(4_000);
    long digest = replica.machine.freeze().digest();
    restart();
    assertThat(replica.machine.freeze().digest()).isEqualTo(digest);
    finish(worker, 0, 1_000);
  }

  @Test
  void shouldKeepAFileOfManyFleetsUntilMostOfItHasGone() throws Exception {
    // given
    List<String> fleets = List.of("a", "b", "c", "d", "e", "f");
    for (String fleet : fleets) {
      SubmitTasksRequest.Builder submit =
          SubmitTasksRequest.newBuilder().setFleet(fleet).setCall(replica.call());
      submit.addAllTasks(Collections.nCopies(500, NewTask.newBuilder().setQueue("q").build()));
      replica.apply(Command.newBuilder().setSubmitTasks(submit));
    }
    SnapshotRun shared = snapshot().getPacks(0).getRun();
    assertThat(snapshot().getPacksList()).extracting(SnapshotPack::getRun).containsExactly(shared);

    // when
    for (String fleet : fleets.subList(1, fleets.size())) {
      replica.apply(
          Command.newBuilder()
              .setPurgeQueue(
                  PurgeQueueRequest.newBuilder()
                      .setFleet(fleet)
                      .setQueue("q")
                      .setCall(replica.call())));
    }

    // then
    assertThat(snapshot().getPacksList())
        .singleElement()
        .matches(pack -> pack.getRun().getEntries() == shared.getEntries() / 6);
  }

  @Test
  void shouldFindTasksInTheFilesByTheirIds() throws Exception {
    // given
    submit(0, TASKS);
    snapshot();
    restart();

    // when
    CancelTasksRequest.Builder cancel = CancelTasksRequest.newBuilder();
    for (int i = 1; i < TASKS; i += 2) {
      cancel.addTaskIds("t" + i);
    }
    replica.apply(Command.newBuilder().setCancelTasks(cancel.setCall(replica.call())));

    // then
    assertThat(replica.submit(NewTask.newBuilder().setId("t8")).getFirst().getSubmitted())
        .matches(submitted -> !submitted.getCreated());
    assertThat(replica.task("t194").getPayload().size()).isEqualTo(70_000);
    assertThat(replica.machine.freeze().task("", "t" + TASKS)).isEmpty();
    Agent worker = replica.register("worker");
    List<Grant> grants = replica.grants(worker, 100);
    assertThat(grants.getLast().getTaskId()).isEqualTo("t198");
  }

  @Test
  void shouldListAndCountThemInTheOrderOfSubmission() throws Exception {
    // given
    Agent worker = replica.register("worker");
    submit(0, TASKS);
    snapshot();
    submit(TASKS, 2 * TASKS);
    finish(worker, 0, 20);
    TaskFilter all = TaskFilter.getDefaultInstance();
    TaskFilter waiting = all.toBuilder().addStates(TaskState.TASK_STATE_PENDING).build();

    // when
    List<Task> listed =
        TaskReads.scan(replica.machine.freeze(), "", all)
            .list(Keyed.START)
            .map(Keyed::item)
            .toList();
    List<Task> pending =
        TaskReads.scan(replica.machine.freeze(), "", waiting)
            .list(Keyed.START)
            .map(Keyed::item)
            .toList();

    // then
    assertThat(listed).hasSize(2 * TASKS);
    assertThat(listed.get(2 * TASKS - 1).getId()).isEqualTo("t" + (2 * TASKS - 1));
    assertThat(listed.get(3).getState()).isEqualTo(TaskState.TASK_STATE_COMPLETED);
    assertThat(pending).hasSize(2 * TASKS - 20);
    for (int i = 0; i < pending.size(); i++) {
      assertThat(pending.get(i).getId()).isEqualTo("t" + (i + 20));
    }
    assertThat(TaskReads.count(replica.machine.freeze(), "", all))
        .extracting(StateCount::getCount)
        .containsExactly(2L * TASKS - 20, 20L);
  }

  @Test
  void shouldListAndCountFromTheFilesAsFromMemory() throws Exception {
    // given tasks of two ages, of which many ended against the order of their submission
    submit(0, TASKS);
    replica.wallMillis += 10_000;
    submit(TASKS, 2 * TASKS);
    for (int i = TASKS - 100; i >= 0; i--) {
      replica.apply(
          Command.newBuilder()
              .setCancelTasks(
                  CancelTasksRequest.newBuilder().addTaskIds("t" + i).setCall(replica.call())));
    }
    List<Object> inMemory = listsAndCounts();

    // when
    snapshot();
    restart();

    // then
    assertThat(listsAndCounts()).isEqualTo(inMemory);
    for (int i = 0; i < 2 * TASKS; i++) {
      assertThat(
              replica
                  .submit(NewTask.newBuilder().setId("t" + i))
                  .getFirst()
                  .getSubmitted()
                  .getCreated())
          .as("t%d is new", i)
          .isFalse();
    }
  }

  private List<Object> listsAndCounts() {
    List<Object> all = new ArrayList<>();
    for (TaskState state :
        List.of(
            TaskState.TASK_STATE_PENDING,
            TaskState.TASK_STATE_CANCELLED,
            TaskState.TASK_STATE_DEAD)) {
      for (int ageMillis : List.of(0, 5_000, 20_000)) {
        TaskFilter filter =
            TaskFilter.newBuilder().addStates(state).setAgeMinMillis(ageMillis).build();
        all.add(
            TaskReads.scan(replica.machine.freeze(), "", filter)
                .list(Keyed.START)
                .map(Keyed::item)
                .map(Task::getId)
                .toList());
        assertThat(
                TaskReads.scan(replica.machine.freeze(), "", filter)
                    .list(Keyed.START, true, 50)
                    .map(row -> row.item().getId())
                    .toList()
                    .reversed())
            .isEqualTo(all.getLast());
        all.add(TaskReads.count(replica.machine.freeze(), "", filter));
      }
    }
    return all;
  }

  @Test
  void shouldMoveWhatIsLeftOfAFileIntoTheNextOne() throws Exception {
    // given
    Agent worker = replica.register("worker");
    submit(0, TASKS);
    SnapshotPack pack = snapshot().getPacks(0);

    // when
    finish(worker, 0, TASKS - 100);
    SnapshotManifest after = snapshot();

    // then
    assertThat(after.getPacksList())
        .extracting(one -> one.getRun().getEntries())
        // One of the remaining tasks has its payload in a row of its own.
        .containsExactly(101L, TASKS - 100L);
    snapshot();
    snapshot();
    assertThat(directory.resolve(pack.getRun().getName())).doesNotExist();
    finish(worker, TASKS - 100, TASKS);
  }

  @Test
  void shouldNotGuessWhatADamagedPageHeld() throws Exception {
    // given
    Agent worker = replica.register("worker");
    submit(0, TASKS);
    SnapshotManifest manifest = snapshot();
    restart();
    Path file = directory.resolve(manifest.getPacks(0).getRun().getName());
    try (RandomAccessFile damaged = new RandomAccessFile(file.toFile(), "rw")) {
      damaged.seek(5_000);
      int old = damaged.read();
      damaged.seek(5_000);
      damaged.write(old ^ 4);
    }
    AtomicInteger told = new AtomicInteger();
    store.onDamagedRows(cause -> told.incrementAndGet());

    // when
    assertThatThrownBy(() -> finish(worker, 0, TASKS)).isInstanceOf(UncheckedIOException.class);

    // then
    assertThat(told).hasPositiveValue();
    assertThat(store.missingAsKnown(manifest)).isEmpty();
    assertThat(store.missing(manifest)).containsExactly(manifest.getPacks(0).getRun());
    assertThat(store.newestWhole().newest()).isEmpty();
    assertThat(store.missingAsKnown(manifest)).containsExactly(manifest.getPacks(0).getRun());
  }

  @Test
  void shouldKeepPackedTasksInTheTableBelowTheFeatureLevel() throws Exception {
    // given
    TestReplica old = new TestReplica(LIMITS);
    old.submit("a", "b");
    for (int i = 0; i < 50; i++) {
      old.submit("c" + i);
    }

    // when
    SnapshotView view = old.machine.freezeForSnapshot();
    SnapshotManifest manifest = store.write(view.source(), 1, 1, Pacer.UNLIMITED);
    old.machine.packed(view, store.newSections(manifest, view.packs()));
    old.raiseLevel();
    SnapshotView raised = old.machine.freezeForSnapshot();
    SnapshotManifest next = store.write(raised.source(), 1, 2, Pacer.UNLIMITED);

    // then
    assertThat(manifest.getVersion()).isEqualTo(1);
    assertThat(manifest.getPacksList()).isEmpty();
    assertThat(next.getVersion()).isEqualTo(4);
    StateMachine loaded =
        store.loadNewestWhole(() -> new StateLoader(LIMITS)).newest().orElseThrow().machine();
    assertThat(loaded.freeze().digest()).isEqualTo(old.machine.freeze().digest());
    assertThat(loaded.freeze().task("", "c49").map(Task::getQueue)).contains("default");
  }
}
