package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A single node, with no peer to copy from, survives the corruption of a snapshot file. */
@Tag("storage")
@Tag("long")
class SnapshotRepairTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldRebuildACorruptFileFromTheLog() throws IOException {
    TestCluster cluster = clusters.of(1).start();
    TestNode node = cluster.awaitLeader();
    String at = "--addresses=" + node.addresses().client();
    CaxtonClient client = clusters.closing(cluster.client());
    AgentEpoch agent = AgentEpoch.of(new Ask(client).register("a", Duration.ofMinutes(10)));
    node.takeSnapshot();
    NewEvent event = NewEvent.newBuilder().setBody(ByteString.copyFromUtf8("event")).build();
    client.journals().of(agent).append(List.of(event), OptionalLong.empty()).join();
    node.takeSnapshot();
    try (Stream<Path> files = Files.list(node.dataDir().resolve("snapshots"));
        RandomAccessFile bodies =
            new RandomAccessFile(
                files
                    .filter(file -> file.getFileName().toString().startsWith("bodies-"))
                    .findFirst()
                    .orElseThrow()
                    .toFile(),
                "rw")) {
      // Parity cannot restore a file that has lost both its pages and its footer.
      bodies.setLength(4);
    }
    Cli.run("task", "submit", "x", "--id=later", at).succeeded();

    assertThat(Cli.run("cluster", "snapshot", at).output()).contains("restart this node");
    node.kill();
    node.start();
    cluster.awaitAllReady();

    Cli.run("task", "get", "later", at).succeeded();
    // A backup verifies every file of a new snapshot.
    Cli.run("backup", "create", clusters.folder().resolve("backups").toString(), at).succeeded();
  }
}
