package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.NewTask;
import io.caxton.v1.NodeScrub.Stage;
import io.caxton.v1.PutRouteRequest;
import io.caxton.v1.RouteTarget;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Searches the files of real nodes for deleted data. */
@Tag("slow")
@Tag("long")
@Tag("storage")
class ClusterScrubTest {
  private static final String MARKER = "marker-7f3a";
  private static final String KEPT = "kept-91c2";
  private static final int DOCUMENTS = 200;

  @RegisterExtension final Clusters clusters = new Clusters();

  private TestCluster cluster;
  private CaxtonClient client;

  @Test
  void shouldScrubUnderWritesAndThenANodeThatWasDown() throws IOException {
    start();
    Path backups = clusters.folder().resolve("backups");
    TestNode down = cluster.anyFollower();
    down.kill();
    delete();
    Path leader = cluster.awaitLeader().dataDir();
    Path log = marked(leader.resolve("raft")).getFirst();
    Files.writeString(log.resolveSibling("cut_log_inprogress_0_8"), MARKER);
    cli("backup create " + backups).succeeded();
    assertThat(marked(backups)).isNotEmpty();
    for (String leftover :
        List.of("snapshots/a.run.corrupt", "snapshots/a.run.tmp", "scrub/a.run.parity")) {
      Files.writeString(leader.resolve(leftover), MARKER);
    }

    long position = client.cluster().scrub().join();
    int written = 0;
    while (client.cluster().scrubProgress(position).join().getNodesList().stream()
            .filter(node -> node.getStage() == Stage.STAGE_CLEAN)
            .count()
        < 2) {
      client.documents().put("during/" + written++, KEPT).join();
    }

    Cli.Result partial = cli("cluster scrub --status");
    assertThat(partial.exitCode()).isEqualTo(1);
    assertThat(partial.output()).contains(down.id() + ": unreachable", "NOT complete");
    assertThat(marked(down.dataDir())).isNotEmpty();
    down.start();
    cli("cluster scrub --status --wait 2m").succeeded();
    assertCleanAndWhole();
    assertThat(client.documents().scan("during/")).hasSize(written);
    cli("backup create " + backups).succeeded();
    Cli.run("backup", "prune", backups.toString(), "--keep=1").succeeded();
    assertThat(marked(backups)).isEmpty();
  }

  @Test
  void shouldScrubAnIdleClusterWhoseNodesCrashMidway() throws IOException {
    start();
    assertThat(cli("cluster scrub --status").output()).contains("no scrub was ever started");
    delete();

    client.cluster().scrub().join();
    for (Stage stage : List.of(Stage.STAGE_REWRITING, Stage.STAGE_DELETING)) {
      Awaitility.await()
          .atMost(Clusters.PATIENCE)
          .until(
              () ->
                  client.cluster().scrubProgress(0).join().getNodesList().stream()
                      .anyMatch(node -> node.getStageValue() >= stage.getNumber()));
      cluster.killAll();
      cluster.restartDown();
    }

    cli("cluster scrub --status --wait 2m").succeeded();
    for (TestNode node : cluster.nodes()) {
      assertThat(marked(node.dataDir())).isEmpty();
    }

    client.documents().put("again", MARKER).join();
    cluster.nodes().forEach(TestNode::takeSnapshot);
    client.documents().put("again", KEPT).join();
    assertThat(cli("cluster scrub --json").succeeded().output())
        .containsPattern("\"complete\": ?true");
    assertCleanAndWhole();
  }

  @Test
  void shouldKeepTheLateWritesOfAnErasedRunOutOfTheLog() throws IOException {
    cluster = clusters.of(1).start();
    client = clusters.closing(cluster.client());
    Ask ask = new Ask(client);
    var agent = ask.register("worker", Duration.ofMinutes(10));
    for (String id : List.of("gone", "kept")) {
      ask.submit(NewTask.newBuilder().setId(id).setQueue("q").build());
    }
    String holder = "'agent_id':'worker','epoch':" + agent.getEpoch();
    String fence =
        post("tasks/claim", holder + ",'queues':['q'],'max_tasks':2,'lease_millis':600000")
            .replaceAll("(?s).*\"fence\": ?\"(\\d+).*", "$1");
    cli("run erase gone --yes").succeeded();
    cli("cluster scrub").succeeded();

    String gone = "{'task_id':'gone','fence':" + fence;
    String kept = "{'task_id':'kept','fence':" + fence + ",'result_text':'" + KEPT + "'}";
    Map.of(
            "runs/advance",
                holder + ",'items':[" + gone + ",'key':'k','step':{'result_text':'$'}}]",
            "tasks/complete",
                holder + ",'completions':[" + gone + ",'result_text':'$'}," + kept + "]",
            "tasks/fail", holder + ",'failures':[" + gone + ",'message':'$'}]",
            "tasks/extend", holder + ",'extensions':[" + gone + ",'progress':'$'}]",
            "documents/write", "'task_fence':" + gone + "},'writes':[{'key':'$','value_text':'$'}]",
            "commits/commit",
                holder
                    + ",'events':[{'body_text':'$'}],'completions':["
                    + gone
                    + ",'result_text':'$'}]")
        .forEach(
            (call, fields) ->
                assertThat(post(call, fields.replace("$", MARKER)))
                    .as(call)
                    .contains("NOT_FOUND", "gone"));

    assertThat(ask.task("kept").getResult().toStringUtf8()).isEqualTo(KEPT);
    assertThat(marked(cluster.awaitLeader().dataDir())).isEmpty();
  }

  private String post(String call, String fields) {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.sendAsync(
              HttpRequest.newBuilder(
                      URI.create(
                          "http://" + cluster.awaitLeader().addresses().admin() + "/v1/" + call))
                  .POST(HttpRequest.BodyPublishers.ofString("{" + fields.replace('\'', '"') + "}"))
                  .build(),
              HttpResponse.BodyHandlers.ofString())
          .join()
          .body();
    }
  }

  /** Stores the marker among so much live data that ordinary compaction leaves it alone. */
  private void start() throws IOException {
    cluster = clusters.withSteadyLeader(3).start();
    client = clusters.closing(cluster.client(builder -> builder.callTimeout(Clusters.PATIENCE)));
    List<CompletableFuture<Long>> puts = new ArrayList<>();
    for (int i = 0; i < DOCUMENTS; i++) {
      puts.add(client.documents().put("kept/" + i, KEPT.repeat(100)));
    }
    puts.add(client.documents().put(MARKER, MARKER));
    puts.forEach(CompletableFuture::join);
    Ask ask = new Ask(client);
    try (Agent worker =
        Agent.builder(client)
            .id("worker")
            .queues("gone", "kept")
            .handler(
                task ->
                    task.recorded()
                        .effect(
                            "model",
                            EffectPolicy.REPEAT.saying(),
                            call -> {
                              task.recorded().say(task.payload().toStringUtf8());
                              return task.payload();
                            }))
            .start()) {
      for (String id : List.of(MARKER, KEPT)) {
        ask.submit(
            NewTask.newBuilder()
                .setId(id)
                .setQueue(id.equals(KEPT) ? "kept" : "gone")
                .setPayload(ByteString.copyFromUtf8(id.repeat(600)))
                .build());
        Awaitility.await()
            .atMost(Clusters.PATIENCE)
            .until(() -> ask.task(id).getState() == TaskState.TASK_STATE_COMPLETED);
      }
    }
    // A route is in the base file, and the response stays in a session that is not used again.
    clusters
        .closing(cluster.client())
        .routes()
        .put(
            PutRouteRequest.newBuilder()
                .setName(MARKER)
                .addTargets(RouteTarget.newBuilder().setQueue("kept"))
                .build())
        .join();
    cli("cluster verify").succeeded();
    for (TestNode node : cluster.nodes()) {
      node.takeSnapshot();
      assertThat(marked(node.dataDir()).toString())
          .contains("packs-", "bodies-", ".parity")
          .containsAnyOf("base-", "delta-");
    }
  }

  private void delete() {
    cli("route delete " + MARKER).succeeded();
    client.documents().delete(MARKER).join();
    cli("task bulk purge --queue gone --state completed --yes").succeeded();
  }

  private void assertCleanAndWhole() throws IOException {
    cluster.killAll();
    for (TestNode node : cluster.nodes()) {
      assertThat(marked(node.dataDir())).isEmpty();
      assertThat(
              node.dataDir()
                  .resolve("snapshots")
                  .toFile()
                  .list((folder, name) -> name.endsWith(".manifest")))
          .hasSizeGreaterThan(1);
    }
    cluster.restartDown();
    cluster.awaitAllReady();
    assertThat(client.documents().scan("kept/"))
        .hasSize(DOCUMENTS)
        .allMatch(document -> document.getValue().toStringUtf8().equals(KEPT.repeat(100)));
    assertThat(cli("task follow " + KEPT).succeeded().output()).contains(KEPT.repeat(600));
    cli("cluster verify --deep").succeeded();
    cli("cluster scrub --status").succeeded();
  }

  private Cli.Result cli(String command) {
    return Cli.run(
        (command + " --timeout=1m --addresses=" + String.join(",", cluster.clientAddresses()))
            .split(" "));
  }

  private static List<Path> marked(Path path) throws IOException {
    List<Path> found = new ArrayList<>();
    try {
      if (Files.isDirectory(path)) {
        for (String name : path.toFile().list()) {
          found.addAll(marked(path.resolve(name)));
        }
      } else if (Files.readString(path, StandardCharsets.ISO_8859_1).contains(MARKER)) {
        found.add(path);
      }
      return List.copyOf(found);
    } catch (NoSuchFileException deletedByARunningNode) {
      return List.of();
    }
  }
}
