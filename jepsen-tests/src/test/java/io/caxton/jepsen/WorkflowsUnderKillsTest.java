package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.bug.SeededBugs;
import io.caxton.jepsen.checker.ReplicaAgreement;
import io.caxton.jepsen.checker.Verdict;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.history.History;
import io.caxton.jepsen.history.Op;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.jepsen.workload.Context;
import io.caxton.jepsen.workload.Workload;
import io.caxton.jepsen.workload.workflows.WorkflowChecker;
import io.caxton.jepsen.workload.workflows.WorkflowsWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the workflows workload through 200 kills of busy workers and leaders. -Dcaxton.rounds
 * changes the number.
 */
@Tag("jepsen")
@Tag("long")
class WorkflowsUnderKillsTest {
  private static final int KILLS = Integer.getInteger("caxton.rounds", 200);

  /** Restarting a server costs several times as much as restarting a worker. */
  private static final int LEADER_KILLS = KILLS / 5;

  /** The cluster corrects its clock by up to half a percent. */
  private static final int DRIFT_PERCENT = 1;

  private enum Victim {
    WORKER,
    LEADER
  }

  @RegisterExtension final Clusters clusters = new Clusters();

  private final WorkflowsWorkload workload = new WorkflowsWorkload();
  private TestCluster cluster;
  private volatile boolean stopping;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void shouldKeepStepsSignalsSleepsRacesAndCleanupsCorrect() throws Exception {
    // given
    cluster = clusters.of(3).start();
    Path file = clusters.folder().resolve("history.jsonl");
    Context context = new ClusterContext(clusters.closing(History.create(file)));
    workload.setUp(context);
    List<Victim> plan = new ArrayList<>(Collections.nCopies(LEADER_KILLS, Victim.LEADER));
    plan.addAll(Collections.nCopies(KILLS - LEADER_KILLS, Victim.WORKER));
    Collections.shuffle(plan, clusters.random());

    // when
    List<FutureTask<Void>> load = workload.clients(context).stream().map(this::start).toList();
    int kills = 0;
    try {
      while (kills < KILLS && kill(plan.get(kills))) {
        kills++;
      }
    } finally {
      stop(load);
    }
    cluster.restartDown();
    workload.drain(context);

    // then
    Verdict verdict = WorkflowChecker.exercised(DRIFT_PERCENT).check(History.read(file));
    System.out.printf(
        "%d kills, %d of them of leaders: %s%n",
        kills, Collections.frequency(plan.subList(0, kills), Victim.LEADER), verdict);
    assertThat(verdict.answer()).as("%s", verdict).isEqualTo(Verdict.Answer.VALID);
    assertThat(kills).as("kills of a busy worker or a serving leader").isEqualTo(KILLS);
    ReplicaAgreement.check(context.nodes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "step-forgotten | but ran under \\[\\d+,",
        "signal-twice | received signal",
        "sleep-ends-early | ended after [1-9]",
        "race-changes-winner | changed its winner"
      })
  void shouldCatchASeededBug(String bug, String anomaly) throws Exception {
    cluster = clusters.of(1);
    cluster.nodes().getFirst().jvmFlags(SeededBugs.jvmFlags(bug));
    cluster.start();
    Path file = clusters.folder().resolve("history.jsonl");
    Context context = new ClusterContext(clusters.closing(History.create(file)));
    workload.setUp(context);
    WorkflowChecker checker = new WorkflowChecker(WorkflowChecker.DRIFT_PERCENT);

    List<FutureTask<Void>> load = workload.clients(context).stream().map(this::start).toList();
    try {
      Awaitility.await()
          .pollInterval(Duration.ofMillis(500))
          .ignoreException(IllegalArgumentException.class) // The last line may be half written.
          .untilAsserted(
              () ->
                  assertThat(checker.check(History.read(file)).anomalies().toString())
                      .containsPattern(anomaly));
    } finally {
      stop(load);
    }
  }

  private void stop(List<FutureTask<Void>> load) throws Exception {
    stopping = true;
    for (FutureTask<Void> client : load) {
      client.get();
    }
  }

  private boolean kill(Victim victim) throws InterruptedException {
    if (victim == Victim.WORKER) {
      return workload.killWorker(Clusters.PATIENCE);
    }
    assertThat(cluster.nodes()).allMatch(TestNode::isAlive);
    TestNode leader = cluster.awaitLeader();
    leader.kill();
    leader.start();
    return true;
  }

  private FutureTask<Void> start(Workload.Worker client) {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              while (!stopping) {
                client.step();
              }
              return null;
            });
    Thread.startVirtualThread(task);
    return task;
  }

  private final class ClusterContext implements Context {
    private final History history;
    private final AtomicInteger processes = new AtomicInteger();
    private final long seed = clusters.random().nextLong();

    ClusterContext(History history) {
      this.history = history;
    }

    @Override
    public void record(Op op) {
      history.append(op);
    }

    @Override
    public int newProcess() {
      return processes.getAndIncrement();
    }

    @Override
    public CaxtonClient client(Duration timeout) {
      return clusters.closing(cluster.client(builder -> builder.callTimeout(timeout)));
    }

    @Override
    public Process start(List<String> command) throws IOException {
      Process process =
          new ProcessBuilder(command)
              .redirectError(
                  ProcessBuilder.Redirect.appendTo(
                      clusters.folder().resolve("workers.log").toFile()))
              .start();
      clusters.<AutoCloseable>closing(process::destroyForcibly);
      return process;
    }

    @Override
    public List<RawNode> nodes() {
      return cluster.nodes().stream().map(TestNode::raw).toList();
    }

    @Override
    public Random random(String name) {
      return new Random(seed + name.hashCode());
    }

    @Override
    public String prefix() {
      return "run";
    }
  }
}
