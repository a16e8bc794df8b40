package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.cli.cluster.ClusterRecoveries;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.TransferLeadershipRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every drill on one cluster: what it prints is what state, metrics and logs say. */
@Tag("operations")
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class DrillsTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  private LocalCluster cluster;
  private CaxtonClient client;

  private Cli.Result caxton(String... words) {
    return Cli.run(
        Stream.concat(Stream.of(words), Stream.of("--dir=" + clusters.folder())).toList());
  }

  private List<Incident> incidents() {
    return client.cluster().incidents(ReadOptions.getDefaultInstance()).join().getIncidentsList();
  }

  @Test
  void shouldCauseUndoAndReportEachKindOfLoss() throws Exception {
    // given
    Cli.Result started =
        caxton(
            "cluster",
            "start",
            "--set=failover-objective-millis=1",
            "--set=recovery-objective-millis=120000");
    cluster = LocalCluster.open(clusters.folder()).orElseThrow();
    clusters.<AutoCloseable>closing(
        () -> LocalCluster.open(clusters.folder()).orElseThrow().killAll());
    started.succeeded();
    client = clusters.closing(CaxtonClient.builder().addresses(cluster.addresses()).build());
    clusters.closing(
        Agent.builder(client)
            .id("worker")
            .lease(Duration.ofMinutes(5))
            .handler(task -> ByteString.EMPTY)
            .start());
    new Readiness(cluster, client).awaitAll(Clusters.PATIENCE);
    String backups = clusters.folder().resolve("backups").toString();

    // when there is no backup, or no yes, then nothing is done
    assertThat(caxton("drill", "all", "--yes").output()).contains("no backup is newer");
    caxton("backup", "create", backups).succeeded();
    assertThat(caxton("drill", "all").succeeded().output())
        .contains("This drill kills n", "add --yes");

    // when, then
    Incident agent = drill(0, IncidentKind.INCIDENT_KIND_AGENTS_LOST, "agent");
    assertThat(List.of(agent.getAgents(), agent.getTasks(), agent.getPhases().getDiscoveryMillis()))
        .containsExactly(1L, 1L, 2_000L);
    assertThat(drill(0, IncidentKind.INCIDENT_KIND_NODE_LOST, "node").getEntries()).isPositive();
    assertThat(drill(1, IncidentKind.INCIDENT_KIND_LEADER_LOST, "leader").getMissed()).isTrue();
    drill(1, IncidentKind.INCIDENT_KIND_HEALED, "split");
    drill(0, IncidentKind.INCIDENT_KIND_RESTARTED, "all");
    drill(0, IncidentKind.INCIDENT_KIND_RESTORED, "restore", backups);

    assertThat(caxton("drill", "restore", backups, "--within=1ms", "--yes").output())
        .contains("the drill timed out after");

    reportsARestartWhoseFirstLeaderHandsOver();

    // and without a node there is none, until another has its place
    cluster.node("n1").kill();
    assertThat(caxton("drill", "leader", "--yes").output()).contains("are not ready: n1");
    assertThat(caxton("cluster", "replace", "n9", "n4").exitCode()).isEqualTo(3);
    Awaitility.await().until(() -> incidents().stream().anyMatch(Incident::getOpen));
    assertThat(caxton("cluster", "replace", "n1", "n4").succeeded().output())
        .contains("members are n2, n3, n4");
    caxton("cluster", "replace", "n1", "n4").succeeded();
    Awaitility.await()
        .until(
            () ->
                caxton("cluster", "recoveries")
                    .output()
                    .contains("the node was removed from the cluster"));
    caxton("cluster", "verify").succeeded();
  }

  private void reportsARestartWhoseFirstLeaderHandsOver() throws IOException {
    cluster.killAll();
    cluster.startAll();
    List<RawNode> nodes =
        cluster.nodes().stream()
            .map(node -> clusters.closing(new RawNode(node.id(), node.place().clientAddress())))
            .toList();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> nodes.stream().anyMatch(DrillsTest::handsOver));
    Awaitility.await()
        .until(
            () ->
                incidents().stream()
                    .anyMatch(
                        row ->
                            row.getKind() == IncidentKind.INCIDENT_KIND_RESTARTED
                                && row.getDrill().isEmpty()));
  }

  private static boolean handsOver(RawNode node) {
    try {
      GetNodeResponse view = node.cluster().getNode(GetNodeRequest.getDefaultInstance());
      if (!view.getReady() || !view.getLeaderId().equals(node.id())) {
        return false;
      }
      node.cluster().transferLeadership(TransferLeadershipRequest.getDefaultInstance());
      return true;
    } catch (StatusRuntimeException notYet) {
      node.reconnect();
      return false;
    }
  }

  private Incident drill(int exitCode, IncidentKind kind, String... words) throws IOException {
    Cli.Result result = caxton(("drill " + String.join(" ", words) + " --yes").split(" "));
    System.out.print(result.output());
    assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
    Incident row =
        incidents().stream()
            .filter(one -> one.getKind() == kind && one.getDrill().equals(words[0]))
            .findFirst()
            .orElseThrow();
    assertThat(result.output()).contains(ClusterRecoveries.text(List.of(row)));
    assertThat(row.getTookMillis())
        .isBetween(100L, System.currentTimeMillis() - row.getBeganWallMillis());
    Awaitility.await().untilAsserted(() -> assertThat(metrics()).contains(newestInMetrics(kind)));
    StringBuilder logs = new StringBuilder();
    for (LocalNode node : cluster.nodes()) {
      logs.append(Files.readString(node.log()));
    }
    if (kind != IncidentKind.INCIDENT_KIND_RESTORED) {
      assertThat(logs)
          .containsPattern(
              "incident id: " + row.getId() + " .*took_millis: " + row.getTookMillis() + " ");
    }
    return row;
  }

  private String newestInMetrics(IncidentKind kind) {
    Incident row =
        incidents().stream().filter(one -> one.getKind() == kind).findFirst().orElseThrow();
    return "{kind=\"%s\",phase=\"discovery\"} %s\n"
        .formatted(
            kind.name().replace("INCIDENT_KIND_", "").toLowerCase(Locale.ROOT),
            row.getPhases().getDiscoveryMillis() / 1e3);
  }

  private String metrics() throws IOException {
    try (InputStream page =
        URI.create("http://" + cluster.node("n1").place().adminAddress() + "/metrics")
            .toURL()
            .openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void shouldTellOfARestartHowLongTheMajorityWasGoneBefore() {
    // given
    TestCluster one = clusters.of(1);
    TestNode node = one.node("n1").withShim(Needs.nodeShim(clusters.folder()).controlFor("n1"));
    client = clusters.closing(one.start().client());
    new Ask(client).register("a", Duration.ofMinutes(5));
    Awaitility.await().ignoreExceptions().untilAsserted(this::incidents);

    // when
    node.kill();
    node.shim().jumpTo(Duration.ofHours(1));
    node.start();

    // then
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> incidents().getFirst().getBeganWallMillis() > System.currentTimeMillis());
    Incident row = incidents().getFirst();
    assertThat(Duration.ofMillis(row.getAwayMillis()).toMinutes()).isBetween(59L, 60L);
    assertThat(row.getRemark()).startsWith("the cluster had no majority");
  }
}
