package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Effect;
import io.caxton.state.task.read.TaskExplanation;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Capability;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.TaskRemark;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Turns among fairness keys and among queues. A task's key is the first letter of its id, and "x"
 * means none.
 */
class FairnessTest {
  private final TestReplica replica = new TestReplica();
  private final Map<String, Grant> held = new TreeMap<>();
  private Agent agent;
  @TempDir Path directory;

  @BeforeEach
  void register() {
    replica.raiseLevel();
    agent = replica.register("worker");
  }

  @Test
  void shouldTakeTurnsAmongKeysAndTasksWithoutOne() {
    submit("x1 x2 x3 x4 a1 a2 a3 b1");
    assertThat(claim(4)).isEqualTo("x1 a1 b1 x2");
    submit("c1");
    assertThat(claim(9)).isEqualTo("a2 x3 c1 a3 x4");
  }

  @Test
  void shouldTakeTurnsWithinEachPriority() {
    submit("c1 a1");
    replica.submit(task("a2").setPriority(5), task("a3").setPriority(5), task("b1").setPriority(5));
    assertThat(claim(9)).isEqualTo("a2 b1 a3 c1 a1");
  }

  @Test
  void shouldKeepAKeysTurnWhenItsFirstTaskExpires() {
    replica.submit(task("a1").setStartTimeoutMillis(10), task("b1"), task("a2"));
    replica.pass(10);
    assertThat(claim(9)).isEqualTo("a2 b1");
  }

  @Test
  void shouldLimitEachKeyAndWakeClaimsWhenASlotIsFree() {
    put(limit(1));
    submit("a1 a2 x1 x2 b1");
    assertThat(claim(9)).isEqualTo("a1 x1 b1 x2");
    assertThat(replica.machine.hasReady("", "default", "")).isFalse();
    assertThat(
            TaskExplanation.of(
                    replica.machine.freeze(), "", replica.task("a2"), OptionalInt.empty())
                .getRemarks(0)
                .getKind())
        .isEqualTo(TaskRemark.Kind.KIND_FAIRNESS_KEY_BUSY);
    complete("a1");
    assertWoken("");
    assertThat(claim(9)).isEqualTo("a2");
  }

  @Test
  void shouldApplyAChangedLimitToWaitingTasks() {
    submit("a1 a2 a3 a4");
    claim(2);
    put(limit(1));
    complete("a1");
    assertThat(claim(9)).isEmpty();
    put(limit(2));
    assertWoken("");
    assertThat(claim(9)).isEqualTo("a3");
    put(limit(0));
    assertThat(claim(9)).isEqualTo("a4");
  }

  @Test
  void shouldShareTheLimitAcrossCapabilitiesAndPriorities() {
    put(limit(1));
    replica.submit(task("a1").setCapability("gpu").setPriority(9), task("a2"));
    assertThat(claim(9)).isEqualTo("a2");
    Command.Builder completion = TestReplica.complete(agent, held.get("a2"));
    useCapableAgent();
    assertThat(claim(9)).isEmpty();
    replica.apply(completion);
    assertWoken("gpu");
    assertThat(claim(9)).isEqualTo("a1");
  }

  @Test
  void shouldKeepTheSequenceOfAnOrderingKeyAcrossTenants() {
    replica.submit(
        task("a1").setOrderingKey("k"), task("b1").setOrderingKey("k"), task("b2"), task("b3"));
    assertThat(claim(2)).isEqualTo("a1 b2");
    complete("a1");
    assertThat(claim(9)).isEqualTo("b1 b3");
  }

  @Test
  void shouldShareTheQueuesRate() {
    put(limit(0).setRateTasks(1).setRatePeriodMillis(100));
    submit("a1 a2 b1");
    assertThat(claim(9)).isEqualTo("a1");
    replica.pass(100);
    assertWoken("");
    assertThat(claim(9)).isEqualTo("b1");
  }

  @Test
  void shouldHoldNoSlotDuringADelayOrBackoff() {
    put(limit(1));
    replica.submit(task("a1").setDelayMillis(500), task("a2"), task("a3"));
    assertThat(claim(9)).isEqualTo("a2");
    fail("a2");
    assertThat(claim(9)).isEqualTo("a3");
    replica.pass(500);
    assertThat(claim(9)).isEmpty();
    put(limit(0));
    assertThat(claim(9)).isEqualTo("a2 a1");
  }

  @Test
  void shouldNotWaitForATenantThatIsOutOfBudget() {
    submitMany(
        2_000,
        i ->
            task("a" + i)
                .addCharges(Charge.newBuilder().setKey("a").setUnit("tokens").setAmount(1)));
    submit("b1");
    assertThat(claim(1)).isEqualTo("b1");
  }

  @Test
  void shouldPurgeTheTasksOfAKeyAtItsLimit() {
    put(limit(1));
    submit("a1 a2 a3");
    claim(9);
    assertThat(
            replica
                .reply(Command.newBuilder().setPurgeQueue(PurgeQueueRequest.getDefaultInstance()))
                .getPurgeQueue()
                .getPurged())
        .isEqualTo(2);
    assertThat(claim(9)).isEmpty();
  }

  @Test
  void shouldRotateQueuesAcrossClaimsListsAndRestarts() {
    Stream.of("p1 p2 p3 p4 q1 q2 r1 r2 s1".split(" "))
        .forEach(id -> replica.submit(NewTask.newBuilder().setId(id).setQueue(id.substring(0, 1))));
    assertThat(claimInTurns(1, "p", "missing", "q")).isEqualTo("p1");
    assertThat(claimInTurns(1, "r", "s")).isEqualTo("r1");
    replica.machine = new SnapshotChain(directory, Limits.BUILT_IN).restart(replica.machine);
    agent = replica.register("worker");
    assertThat(claimInTurns(1, "p", "missing", "q")).isEqualTo("q1");
    assertThat(claimInTurns(1, "r", "s")).isEqualTo("s1");
    assertThat(claimInTurns(9, "p", "p", "q")).isEqualTo("p2 q2 p3 p4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "x"})
  void shouldServeATenantBehindABacklogOnDisk(String big) {
    SnapshotChain chain = new SnapshotChain(directory, Limits.BUILT_IN);
    submitMany(Seeds.rounds(2_000, 100_000), i -> task(big + i));
    submit("b1 b2");
    replica.machine = chain.restart(replica.machine);
    assertThat(ids(replica.grants(agent, 3))).isEqualTo(big + "0 b1 " + big + "1");
    replica.machine = chain.restart(replica.machine);
    assertThat(replica.grant(agent).getTaskId()).isEqualTo("b2");
  }

  @Test
  void shouldKeepManyKeysOffTheHeap() {
    int keys = Seeds.rounds(2_000, 100_000);
    put(limit(1));
    submitMany(2 * keys, i -> task("t" + i).setFairnessKey("tenant" + i / 2));
    replica.machine = new SnapshotChain(directory, Limits.BUILT_IN).restart(replica.machine);
    var turns = Inside.replica(replica.machine).fleets().get("").table(FleetTable.TURNS);
    assertThat(turns.heapBytes(0)).isLessThan(16L * keys);
    for (int i = 0; i < 2 * keys; i += 500) {
      List<Grant> grants = replica.grants(agent, 500);
      assertThat(grants.stream().map(Grant::getTaskId).toList())
          .isEqualTo(
              IntStream.range(i, i + 500)
                  .mapToObj(n -> "t" + (2 * (n % keys) + n / keys))
                  .toList());
      replica.apply(TestReplica.complete(agent, grants.toArray(Grant[]::new)));
    }
    assertThat(turns.size()).isZero();
  }

  /**
   * Each claim compares the rotation with a model, in a queue that is busier than those of a random
   * history.
   */
  @Test
  void shouldMatchTheModelAcrossSnapshots() {
    useCapableAgent();
    Seeds.each(
        FairnessTest.class,
        1,
        seed -> {
          Random random = new Random(seed);
          SnapshotChain chain =
              new SnapshotChain(directory.resolve("seed" + seed), Limits.BUILT_IN);
          for (int i = 0; i < Seeds.rounds(400, 4_000); i++) {
            randomStep(random, i);
            if (i % 40 == 0) {
              replica.machine = chain.next(replica.machine, random);
            }
          }
        });
  }

  private void randomStep(Random random, int step) {
    replica.submit(
        task("abcx".charAt(random.nextInt(4)) + "-" + step)
            .setPriority(random.nextInt(4) / 3)
            .setCapability(random.nextInt(4) == 0 ? "gpu" : "")
            .setOrderingKey(random.nextInt(4) == 0 ? "k" + random.nextInt(2) : "")
            .setTotalTimeoutMillis(1 + random.nextInt(200)));
    if (step % 20 == 0) {
      put(
          limit(random.nextInt(3))
              .setRetentionTasks(5)
              .setDeadTasksMax(5)
              .setRetry(RetryPolicy.newBuilder().setBackoffInitialMillis(5)));
    }
    for (String id : List.copyOf(held.keySet())) {
      switch (random.nextInt(8)) {
        case 0, 1 -> complete(id);
        case 2 -> fail(id);
        case 3 -> replica.apply(TestReplica.release(agent, held.remove(id)));
        default -> {}
      }
    }
    replica.pass(2);
    claim(1 + random.nextInt(step % 200 < 100 ? 1 : 6));
  }

  private void useCapableAgent() {
    agent =
        replica
            .reply(
                Command.newBuilder()
                    .setRegisterAgent(
                        RegisterAgentRequest.newBuilder()
                            .setAgentId("capable")
                            .addCapabilities(Capability.newBuilder().setName("gpu"))))
            .getRegisterAgent()
            .getAgent();
  }

  private static NewTask.Builder task(String id) {
    return NewTask.newBuilder()
        .setId(id)
        .setFairnessKey(id.startsWith("x") ? "" : id.substring(0, 1));
  }

  private void submit(String ids) {
    Stream.of(ids.split(" ")).forEach(id -> replica.submit(task(id)));
  }

  private void submitMany(int count, IntFunction<NewTask.Builder> task) {
    for (int i = 0; i < count; i += 1_000) {
      replica.submit(IntStream.range(i, i + 1_000).mapToObj(task).toArray(NewTask.Builder[]::new));
    }
  }

  private static Queue.Builder limit(int perKey) {
    return Queue.newBuilder().setRunningMaxPerKey(perKey);
  }

  private void put(Queue.Builder queue) {
    replica.apply(Command.newBuilder().setPutQueue(PutQueueRequest.newBuilder().setQueue(queue)));
  }

  private String claim(int max) {
    List<Grant> grants = replica.grants(agent, max);
    grants.forEach(grant -> held.put(grant.getTaskId(), grant));
    Invariants.check(replica.machine);
    return ids(grants);
  }

  private String claimInTurns(int max, String... queues) {
    Command.Builder claim = TestReplica.claim(agent, max, queues);
    claim.getClaimTasksBuilder().setTakeTurns(true);
    return ids(replica.reply(claim).getClaimTasks().getGrantsList());
  }

  private static String ids(List<Grant> grants) {
    return grants.stream().map(Grant::getTaskId).collect(Collectors.joining(" "));
  }

  private void complete(String id) {
    replica.completeOne(agent, held.remove(id));
  }

  private void fail(String id) {
    replica.apply(
        Command.newBuilder()
            .setFailTasks(
                FailTasksRequest.newBuilder()
                    .setAgentId(agent.getId())
                    .setEpoch(agent.getEpoch())
                    .addFailures(
                        Failure.newBuilder().setTaskId(id).setFence(held.remove(id).getFence()))));
  }

  private void assertWoken(String capability) {
    assertThat(replica.results.getLast().effects())
        .contains(new Effect.QueueReady("default", "default", capability));
  }
}
