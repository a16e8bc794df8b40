package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.Tasks;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.state.CheckpointPolicy;
import io.caxton.jepsen.node.NodeShim;
import io.caxton.jepsen.node.SmallDisk;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.Criticality;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What is of low criticality waits first, and leaders with poor disks make way. */
@Tag("operations")
@Tag("long")
class DegradationTest {
  private static final Duration LEASE = Duration.ofMinutes(10);

  @RegisterExtension final Clusters clusters = new Clusters();

  private static String cause(CaxtonClient client) {
    return client
        .cluster()
        .incidents(ReadOptions.getDefaultInstance())
        .join()
        .getDegradation()
        .getCause();
  }

  private static void putLow(CaxtonClient client) {
    client
        .queues()
        .put(Queue.newBuilder().setName("low").setCriticality(Criticality.CRITICALITY_LOW).build())
        .join();
  }

  private void work(CaxtonClient client, String id, Criticality criticality, String... queues) {
    clusters.closing(
        Agent.builder(client)
            .id(id)
            .criticality(criticality)
            .queues(queues)
            .concurrency(500)
            .handler(task -> ByteString.EMPTY)
            .start());
  }

  @Test
  void shouldKeepLowWorkForLaterWhileTheDiskIsShort() {
    // given
    Needs.root();
    SmallDisk disk = clusters.closing(SmallDisk.of(clusters.folder().resolve("disk"), 400));
    CaxtonClient client =
        clusters.closing(
            clusters.of(1).set("data-dir", disk.mount().resolve("data")).start().client());
    Ask ask = new Ask(client);
    putLow(client);
    work(client, "normal", Criticality.CRITICALITY_NORMAL, "low", "urgent");
    work(client, "idler", Criticality.CRITICALITY_LOW, "idle");
    Awaitility.await().until(() -> cause(client).equals("low disk"));

    // when
    List.of("low", "idle", "urgent").forEach(queue -> ask.submit(queue, queue));

    // then
    assertThat(client.tasks().await("urgent", LEASE).join().getState())
        .isEqualTo(TaskState.TASK_STATE_COMPLETED);
    assertThat(ask.task("idle").getAttempt()).isZero();
    assertThat(
            client
                .tasks()
                .explain("low", ReadOptions.getDefaultInstance())
                .join()
                .getRemarks(0)
                .getText())
        .contains("low criticality", "low disk");
    disk.resize(315);
    String at = "--addresses=" + client.cluster().leaderAddress().orElseThrow();
    Awaitility.await()
        .until(
            () ->
                Cli.run("task", "submit", "x", "--queue=low", "--timeout=2s", at)
                    .output()
                    .contains("remaining space for more critical work"));
    ask.submit("still-urgent", "urgent");
    disk.resize(1_000);
    Awaitility.await().until(() -> Tasks.ended(ask.task("low")) && Tasks.ended(ask.task("idle")));
  }

  @Test
  void shouldSlowLowWorkDownUnderOverloadAndLoseNone() {
    // given
    TestCluster cluster = clusters.of(1).set("overload-items", 100);
    TestNode node =
        cluster.nodes().getFirst().withShim(Needs.nodeShim(clusters.folder()).controlFor("n1"));
    CaxtonClient client = clusters.closing(cluster.start().client());
    Ask urgent = new Ask(clusters.closing(cluster.client()));
    putLow(client);
    work(client, "worker", Criticality.CRITICALITY_NORMAL, "low");
    node.shim().slowSync(Duration.ofMillis(100));
    List<NewTask> tasks = Collections.nCopies(200, NewTask.newBuilder().setQueue("low").build());

    // when more comes than it bears, but nothing else, then it is worked off
    AtomicLong accepted = new AtomicLong();
    for (int call = 0; call < 15; call++) {
      accepted.addAndGet(client.tasks().submitAll(tasks).join().getResultsCount());
    }
    assertThat(node.lastWords(100)).doesNotContain("low-criticality work is throttled");

    // when other work comes, too, until the low one is asked to give way
    Awaitility.await()
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              CompletableFuture<SubmitTasksResponse> low = client.tasks().submitAll(tasks);
              urgent.submit(NewTask.getDefaultInstance());
              accepted.addAndGet(low.join().getResultsCount());
              return low.join().getTasksAdvised() > 0;
            });

    // then
    node.shim().slowSync(Duration.ZERO);
    Awaitility.await()
        .until(
            () ->
                urgent.queue("low").getCompletedTotal() == accepted.get()
                    && cause(client).isEmpty());
    assertThat(node.lastWords(100))
        .contains("low-criticality work is throttled because of overload");
  }

  @Test
  void shouldHandOverWhenTheLeadersDiskIsShortOrSlow() {
    // given
    Needs.root();
    NodeShim shim = Needs.nodeShim(clusters.folder());
    SmallDisk disk = clusters.closing(SmallDisk.of(clusters.folder().resolve("disk"), 1_000));
    TestCluster cluster = clusters.of(3);
    cluster.nodes().forEach(node -> node.withShim(shim.controlFor(node.id())));
    TestNode small = cluster.node("n1").set("data-dir", disk.mount().resolve("data"));
    Ask ask = new Ask(clusters.closing(cluster.start().client()));
    cluster.transferLeadershipTo(small);

    // when, then
    disk.resize(400);
    cluster.awaitLeaderOtherThan(small);
    disk.resize(1_000);
    TestNode slow = cluster.awaitLeader();
    slow.shim().slowSync(Duration.ofMillis(300));
    Awaitility.await()
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              ask.submit(NewTask.getDefaultInstance());
              return slow.lastWords(100).contains("disk is slower than its followers' disks");
            });
  }

  @Test
  void shouldHoldAnAgentAgainstItsOwnObjective() {
    TestCluster cluster = clusters.of(1).start();
    CaxtonClient client = clusters.closing(cluster.client());
    Awaitility.await().until(() -> cause(client).isEmpty());
    for (int millis : List.of(10, 600_000)) {
      clusters.closing(
          TextAgent.builder(client, TextAgent.WHOLE)
              .id("within-" + millis)
              .checkpoints(
                  CheckpointPolicy.everyEvents(9)
                      .or(CheckpointPolicy.recoveringWithin(Duration.ofMillis(millis))))
              .onMilestone(
                  reached -> Awaitility.await().pollDelay(Duration.ofMillis(20)).until(() -> true))
              .start());
    }
    String at = "--addresses=" + cluster.clientAddresses().getFirst();

    assertThat(Cli.run("agent", "list", "--slow", at).output())
        .contains("within-10 ")
        .doesNotContain("within-600000");
    assertThat(Cli.run("agent", "explain", "within-10", at).output())
        .contains("objective of 10 ms (set by the agent)");
  }
}
