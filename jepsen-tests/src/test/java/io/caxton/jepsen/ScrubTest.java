package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.NewEvent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Cold pages become corrupt on every node. */
@Tag("storage")
@Tag("long")
class ScrubTest {
  private static final int DOCUMENTS = 40;
  private static final int SECTOR = 512;
  private static final int BEYOND_PARITY = 600_000;
  private static final Duration TWO_PASSES = Duration.ofMinutes(2);

  @RegisterExtension final Clusters clusters = new Clusters();
  private TestCluster cluster;
  private CaxtonClient client;

  @Test
  void shouldHealEveryKindOfFileWithoutAnOperator() throws Exception {
    start(4 << 20);
    Map<Path, byte[]> originals = new HashMap<>();
    for (TestNode node : cluster.nodes()) {
      for (String kind : List.of("packs", "bodies", "base", "snapshot")) {
        Path file = largest(node, kind);
        originals.put(file, Files.readAllBytes(file));
        destroy(file, Files.size(file) * cluster.nodes().indexOf(node) / 4, SECTOR);
      }
    }

    for (Map.Entry<Path, byte[]> file : originals.entrySet()) {
      await()
          .atMost(TWO_PASSES)
          .until(
              () ->
                  !Files.exists(file.getKey())
                      || Arrays.equals(Files.readAllBytes(file.getKey()), file.getValue()));
    }

    assertIntact();
    assertNeverStoppedServing("repaired a corrupt snapshot file");
  }

  @Test
  void shouldRepairWhatAStartOrAReadMeetsFirst() throws Exception {
    start(0);
    cluster.killAll();
    for (TestNode node : cluster.nodes()) {
      destroy(largest(node, "base"), 0, SECTOR);
      destroy(largest(node, "packs"), 300_000L * (1 + cluster.nodes().indexOf(node)), SECTOR);
    }
    cluster.restartDown();
    cluster.awaitAllReady();

    assertIntact();
    assertNeverStoppedServing("repaired a corrupt snapshot file");
  }

  @Test
  void shouldCopyFromANodeThatCanRepairItself() throws Exception {
    start(0);
    TestNode source = cluster.anyFollower();
    for (TestNode node : cluster.nodes()) {
      destroy(largest(node, "packs"), 100_000, node.equals(source) ? SECTOR : BEYOND_PARITY);
    }

    assertThat(verify().output()).contains("does not match its checksum");

    // If a peer first tried to copy a corrupt snapshot, its node keeps that for two more minutes.
    await()
        .atMost(TWO_PASSES.plusMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> verify().exitCode() == 0);
    assertIntact();
  }

  @Test
  void shouldKeepServingWhenNoNodeCanBeRepaired() throws Exception {
    start(0);
    for (TestNode node : cluster.nodes()) {
      destroy(largest(node, "packs"), 100_000, BEYOND_PARITY);
    }

    assertThat(verify().exitCode()).isEqualTo(1);

    assertNeverStoppedServing("if there is none, restore a backup");
    client.documents().put("later", "x").join();
    assertThat(client.documents().get("later").join()).isPresent();
  }

  private void start(int scrubRate) {
    cluster = clusters.of(3).set("scrub-bytes-per-second", scrubRate).start();
    client = clusters.closing(cluster.client());
    AgentEpoch agent = AgentEpoch.of(new Ask(client).register("a", Duration.ofMinutes(10)));
    client
        .journals()
        .of(agent)
        .append(List.of(NewEvent.newBuilder().setBody(value(0)).build()), OptionalLong.empty())
        .join();
    for (int i = 0; i < DOCUMENTS; i++) {
      client.documents().put("d" + i, value(i)).join();
    }
    // Later snapshots no longer verify a file that two snapshots share.
    for (int i = 0; i < 3; i++) {
      client.documents().put("round", "r" + i).join();
      cluster.nodes().forEach(TestNode::takeSnapshot);
    }
  }

  private static ByteString value(int number) {
    return ByteString.copyFromUtf8((1_000 + number + " ").repeat(20_000));
  }

  private void assertIntact() {
    for (int i = 0; i < DOCUMENTS; i++) {
      assertThat(client.documents().get("d" + i).join().orElseThrow().getValue())
          .isEqualTo(value(i));
    }
    verify().succeeded();
  }

  private void assertNeverStoppedServing(String logged) throws IOException {
    for (TestNode node : cluster.nodes()) {
      await().atMost(Clusters.PATIENCE).until(() -> Files.readString(node.log()).contains(logged));
      assertThat(Files.readString(node.log())).doesNotContain("cannot be trusted");
    }
  }

  private Cli.Result verify() {
    return Cli.run(
        "cluster",
        "verify",
        "--deep",
        "--addresses=" + String.join(",", cluster.clientAddresses()));
  }

  private static Path largest(TestNode node, String kind) throws IOException {
    try (Stream<Path> files = Files.list(node.dataDir().resolve("snapshots"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith(kind))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  private static void destroy(Path file, long at, int bytes) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(at);
      out.writeBytes("?".repeat(bytes));
    }
  }
}
