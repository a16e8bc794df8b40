package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.pack.PackPart;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.queue.TaskScan;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.Seeds;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.Suspend;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches give the same answers from the heap, from files and from a model of the trees. */
class RunSearchTest extends RunFixture {
  private record Node(String id, String parent, String root, Label customer, long submitted) {}

  @TempDir Path directory;
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<String, Long> ended = new HashMap<>();
  private final Set<String> asking = new HashSet<>();

  static long[] seeds() {
    return Seeds.of(RunSearchTest.class, Seeds.rounds(2, 20));
  }

  @Override
  @BeforeEach
  void grantTask() {
    // The first trees are stored as release 7c72a15c stored them.
    replica.raiseLevel(FeatureLevel.SAFEGUARDS - 1);
    agent = replica.register("worker");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldFindGeneratedTreesInBothOrders(long seed) throws Exception {
    Random random = new Random(seed);
    SnapshotStore store = SnapshotStore.open(directory);
    for (int round = 1; round <= 8; round++) {
      for (int i = 0; i < (round == 7 ? 200 : 20); i++) {
        act(random, round > 2);
      }
      if (round == 2) {
        replica.raiseLevel();
      }
      checkFilters(random);
      List<PackPart> plan = replica.machine.planCompaction(Long.MAX_VALUE);
      if (!plan.isEmpty()) {
        replica.machine.compacted(plan, store.compact(plan, Pacer.UNLIMITED));
      }
      SnapshotView view = replica.machine.freezeForSnapshot();
      replica.machine.packed(
          view,
          store.newSections(store.write(view.source(), 1, round, Pacer.UNLIMITED), view.packs()));
      checkFilters(random);
    }
  }

  @Test
  void shouldFindTheCleanupOfACancelledChildByItsRoot() {
    replica.raiseLevel();
    Label customer = Label.newBuilder().setKey("customer").setValue("17").build();
    replica.submit(NewTask.newBuilder().setId("root").setQueue("children").addLabels(customer));
    grant = grantChild();
    String child = send(child("c", false)).getChildId();
    grant = grantChild();
    send(item("undo").setCleanup(Compensation.getDefaultInstance()));
    replica.apply(
        Command.newBuilder().setCancelTasks(CancelTasksRequest.newBuilder().addTaskIds(child)));
    TaskFilter cleanups = filter().addRootLabels(customer).setParentTaskId(child).build();
    assertThat(TaskReads.scan(replica.machine.freeze(), "", cleanups).total()).isOne();
  }

  @Test
  void shouldNotCancelAFoundRunThatDoesNotWaitAnyMore() {
    replica.raiseLevel();
    replica.submit("t");
    replica.apply(
        Command.newBuilder()
            .setChangeFoundTasks(
                ChangeFoundTasks.newBuilder()
                    .addTaskIds("t")
                    .setChange(TaskChange.TASK_CHANGE_CANCEL)
                    .addStates(TaskState.TASK_STATE_PENDING)
                    .setWaitsFor("question")));
    assertThat(replica.task("t").getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
  }

  @Test
  void shouldFindARunByEachConcurrentWaitUntilItWakes() {
    super.grantTask();
    send(sleep("nap", 60_000));
    send(receive("reply"));
    send(child("c", false));
    send(join("race", false, "nap", "reply"));
    send(ask("ok"));
    suspend(keys("c", "race").setBlocked(true), Suspend.newBuilder());
    assertThat(matchingWaits()).containsExactly("question", "child", "any", "sleep", "signal go");
    signal("s", "");
    assertThat(matchingWaits()).isEmpty();
    assertThat(resumes()).isTrue();
    suspend(join("second", false, "nap", "c"));
    assertThat(matchingWaits()).containsExactly("child", "any", "sleep");
  }

  private List<String> matchingWaits() {
    return Stream.of("question", "child", "any", "sleep", "signal go", "signal stop")
        .filter(
            what ->
                TaskReads.scan(replica.machine.freeze(), "", filter().setWaitsFor(what).build())
                        .total()
                    == 1)
        .toList();
  }

  @Test
  void shouldNotHideATaskFromAnOlderViewThatSearchesLater() {
    replica.raiseLevel();
    replica.submit("a", "b", "c");
    TaskFilter pending = filter().addStates(TaskState.TASK_STATE_PENDING).build();
    TaskScan older = TaskReads.scan(replica.machine.freeze(), "", pending);
    replica.grants(agent, 1);
    assertThat(TaskReads.scan(replica.machine.freeze(), "", pending).list(Keyed.START)).hasSize(2);
    assertThat(older.list(Keyed.START)).hasSize(3);
  }

  private void act(Random random, boolean mayFail) {
    replica.wallMillis += 10;
    String id = "r" + nodes.size();
    Label customer =
        Label.newBuilder().setKey("customer").setValue("c" + random.nextInt(5)).build();
    replica.submit(
        NewTask.newBuilder()
            .setId(id)
            .setQueue("children")
            .setPriority(random.nextInt(4) / 3)
            .addLabels(customer));
    nodes.put(id, new Node(id, "", id, customer, replica.wallMillis));
    grant = grantChild();
    Node parent = nodes.get(grant.getTaskId());
    for (int i = random.nextInt(3); i > 0; i--) {
      send(child("c" + i, true));
      String child = replica.task(parent.id()).getRunId() + "/c" + i;
      nodes.put(
          child,
          new Node(child, parent.id(), parent.root(), parent.customer(), replica.wallMillis));
    }
    if (random.nextBoolean()) {
      send(ask("ok"));
      asking.add(parent.id());
    } else if (mayFail) {
      kill(grant);
      ended.put(parent.id(), replica.wallMillis);
    }
  }

  private void checkFilters(Random random) {
    for (int i = 0; i < 5; i++) {
      Node some = List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
      long time = some.submitted();
      check(
          filter().addRootLabels(some.customer()), node -> node.customer().equals(some.customer()));
      check(
          filter().addLabels(some.customer()),
          node -> node.customer().equals(some.customer()) && node.parent().isEmpty());
      check(
          filter().setRootTaskId(some.root()),
          node -> node.root().equals(some.root()) && !node.parent().isEmpty());
      check(filter().setParentTaskId(some.id()), node -> node.parent().equals(some.id()));
      check(filter().setSinceWallMillis(time), node -> node.submitted() >= time);
      check(filter().setUntilWallMillis(time), node -> node.submitted() < time);
      check(
          filter().setEndedSinceWallMillis(time),
          node -> ended.getOrDefault(node.id(), 0L) >= time);
      check(
          filter().setWaitsFor("question").addRootLabels(some.customer()),
          node -> asking.contains(node.id()) && node.customer().equals(some.customer()));
    }
  }

  private static TaskFilter.Builder filter() {
    return TaskFilter.newBuilder();
  }

  private void check(TaskFilter.Builder filter, Predicate<Node> model) {
    List<String> oldestFirst = nodes.values().stream().filter(model).map(Node::id).toList();
    TaskScan scan = TaskReads.scan(replica.machine.freeze(), "", filter.build());
    assertThat(scan.total()).as("%s", filter).isEqualTo(oldestFirst.size());
    for (boolean newestFirst : List.of(false, true)) {
      List<Keyed<Task>> all = scan.list(Keyed.START, newestFirst, 3).toList();
      assertThat(all)
          .as("%s", filter)
          .extracting(row -> row.item().getId())
          .isEqualTo(newestFirst ? oldestFirst.reversed() : oldestFirst);
      if (!all.isEmpty()) {
        int middle = all.size() / 2;
        assertThat(scan.list(all.get(middle).key(), newestFirst, 1).toList())
            .isEqualTo(all.subList(middle + 1, all.size()));
      }
    }
  }
}
