package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.caxton.state.Inside;
import io.caxton.state.Invariants;
import io.caxton.state.budget.Reservation;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.group.GroupStore;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.task.read.TaskExplanation;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RandomErasures;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.state.testing.history.RunTraffic;
import io.caxton.state.view.State;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Budget;
import io.caxton.v1.Charge;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Queue;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Reply;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.WorkerVersion;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What holds of budgets, waits and groups after every record of random histories. */
public class RunInvariantsTest {
  static long[] seeds() {
    return Seeds.of(
        RunInvariantsTest.class, Integer.getInteger("caxton.rounds", Seeds.rounds(1, 3)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldHoldAfterEveryRecord(long seed) {
    TestReplica replica = new TestReplica();
    replica.tick = 0;
    replica.raiseLevel();
    RandomHistory history = new RandomHistory(seed);
    boolean ran = false;
    for (int i = 0; i < 3_000; i++) {
      replica.machine.apply(
          history.next(replica.machine.freeze()),
          (index, result) -> {
            if (result.reply().hasOpenSession()) {
              history.opened(result.reply().getOpenSession().getSessionId());
            }
          });
      FleetView fleet = replica.machine.freeze().fleet("");
      check(fleet);
      ran |= !fleet.rows(FleetTable.RUNS).isEmpty();
    }
    assertThat(ran).isTrue();
  }

  /** Even seeds have a work limit so low that most evaluations are left to sweeps. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldHoldForRunsThatSuspendAndResume(long seed) {
    TestReplica replica = new TestReplica();
    replica.raiseLevel();
    Random random = new Random(seed);
    boolean limited = seed % 2 == 0;
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < Seeds.rounds(500, 1_500); i++) {
      int millis = random.nextInt(400);
      replica.tick += millis;
      replica.wallMillis += millis;
      if (limited) {
        Inside.replica(replica.machine).work().lowerTo(1 + random.nextLong(8 << 10));
      }
      for (Message.Builder request : new RunTraffic(random, replica.machine.freeze()).next()) {
        Reply reply = replica.reply(TestReplica.command(request).toBuilder());
        for (RunResult result : reply.getAdvanceRuns().getResultsList()) {
          result.getOutcomes().getAllFields().keySet().forEach(field -> seen.add(field.getName()));
        }
      }
      if (limited) {
        if (i % 4 != 0) {
          continue;
        }
        Inside.replica(replica.machine).work().lowerTo(8 << 10);
        for (int sweeps = 0; replica.sweep() > 0; sweeps++) {
          assertThat(sweeps).as("sweeps without an end").isLessThan(2_000);
        }
      }
      State state = replica.machine.freeze();
      check(state.fleet(""));
      if (i % 20 == 0) {
        Invariants.check(replica.machine);
        state
            .tasks("")
            .values()
            .forEach(task -> TaskExplanation.of(state, "", task, OptionalInt.empty()));
      }
    }
    assertThat(seen).contains("entries", "unblocked", "suspended", "grant");
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldHoldWhenErasuresOvertakeDeferredWork(long seed) {
    TestReplica replica = new TestReplica();
    replica.raiseLevel();
    Random random = new Random(seed);
    RandomErasures erasures = new RandomErasures();
    int erased = 0;
    for (int i = 1; i <= Seeds.rounds(600, 1_500); i++) {
      int millis = random.nextInt(400);
      replica.tick += millis;
      replica.wallMillis += millis;
      for (Message.Builder request : new RunTraffic(random, replica.machine.freeze()).next()) {
        // Handlers get enough room to build up the waits that other commands then leave to sweeps.
        boolean roomy = request instanceof AdvanceRunsRequest.Builder || random.nextBoolean();
        Inside.replica(replica.machine).work().lowerTo(roomy ? 1 + random.nextLong(32 << 10) : 1);
        replica.apply(TestReplica.command(request));
        erased +=
            replica
                .apply(TestReplica.command(erasures.select(random, replica.machine.freeze())))
                .reply()
                .getChangeFoundTasks()
                .getChanged();
        while (random.nextInt(3) > 0 && erasures.hasNext(replica.machine.freeze())) {
          replica.apply(TestReplica.command(erasures.next()));
        }
      }
      if (i % 50 == 0) {
        Inside.replica(replica.machine).work().lowerTo(8 << 10);
        for (int steps = 0;
            erasures.hasNext(replica.machine.freeze()) || replica.pass(200) > 0;
            steps++) {
          assertThat(steps).as("steps without an end").isLessThan(2_000);
          if (erasures.hasNext(replica.machine.freeze())) {
            replica.apply(TestReplica.command(erasures.next()));
            replica.pass(1);
          }
        }
        check(replica.machine.freeze().fleet(""));
        Invariants.check(replica.machine);
      }
    }
    assertThat(erased).isPositive();
  }

  /** The fleet must have no work that was deferred at the work limit. */
  public static void check(FleetView fleet) {
    List<Task> tasks =
        fleet.rows(FleetTable.TASKS).values().stream()
            .filter(task -> !TaskPhase.isFinished(task))
            .toList();
    reservationsAddUp(fleet, tasks);
    for (Queue queue : fleet.rows(FleetTable.QUEUES).values()) {
      List<Task> own =
          tasks.stream().filter(task -> task.getQueue().equals(queue.getName())).toList();
      assertThat(queue.getPausedTasks())
          .isEqualTo(
              own.stream().filter(task -> task.hasPause() && !TaskPhase.isGranted(task)).count());
      assertThat(queue.getVersionsList().stream().mapToLong(WorkerVersion::getUnfinishedRuns).sum())
          .isEqualTo(own.stream().filter(task -> !task.getVersion().isEmpty()).count());
    }
    if (fleet.rows(FleetTable.JOBS).isEmpty()) {
      new SuspensionInvariants(fleet).check(tasks);
    }
    tasks.forEach(task -> isLookedAfter(fleet, task));
    CapInvariants.check(fleet);
    fleet.rows(FleetTable.EFFECTS).values().forEach(entry -> canBeSettled(fleet, entry));
  }

  private static void reservationsAddUp(FleetView fleet, List<Task> tasks) {
    List<Charge> held =
        Stream.concat(
                tasks.stream().filter(TaskPhase::isGranted).map(Reservation::ofGrant),
                fleet.rows(FleetTable.EFFECTS).values().stream().map(Reservation::ofIntent))
            .flatMap(each -> Stream.concat(each.charges().stream(), each.capped().stream()))
            .toList();
    for (Budget budget : fleet.rows(FleetTable.BUDGETS).values()) {
      assertThat(budget.getReserved())
          .isEqualTo(
              held.stream()
                  .filter(charge -> charge.getKey().equals(budget.getKey()))
                  .mapToLong(Charge::getAmount)
                  .sum());
    }
  }

  private static void canBeSettled(FleetView fleet, RecordedEffect entry) {
    StoredRun run = fleet.rows(FleetTable.RUNS).get(entry.getRunId());
    assertThat(entry.getIndex()).isLessThan(run.getEffects());
    if (run.getAwaitedList().contains(entry.getKey())) {
      assertThat(entry).matches(Entries::isWaiting);
      assertThat(
              entry.getDueWallMillis() == 0 || run.getDueWallMillis() <= entry.getDueWallMillis())
          .isTrue();
    }
    // A parent that has not been resumed yet may wait for a dead child.
    Task parent = fleet.rows(FleetTable.TASKS).get(run.getSubject());
    boolean active =
        run.getEndedWallMillis() == 0 && (parent == null || !TaskPhase.hasFailed(parent));
    if (Entries.isWaiting(entry) && entry.getKind() == EntryKind.ENTRY_KIND_CHILD && active) {
      assertThat(fleet.rows(FleetTable.TASKS).get(entry.getChildId()))
          .matches(child -> !TaskPhase.isFinished(child));
    }
    if (Entries.isWaiting(entry) && entry.hasQuestion()) {
      assertThat(fleet.rows(FleetTable.QUESTIONS).get(entry.getChildId()))
          .matches(QuestionStore::isOpen);
    }
  }

  private static void isLookedAfter(FleetView fleet, Task task) {
    if (!task.getGroupId().isEmpty()) {
      assertThat(fleet.rows(FleetTable.GROUPS).get(task.getGroupId())).matches(GroupStore::isOpen);
    }
    if (!task.getRunId().isEmpty()) {
      assertThat(fleet.rows(FleetTable.RUNS).get(task.getRunId()).getEndedOrder()).isZero();
    }
  }
}
