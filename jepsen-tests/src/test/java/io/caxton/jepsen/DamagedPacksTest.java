package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.jepsen.checker.ReplicaAgreement;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader's disk loses tasks that wait there, while it runs. */
@Tag("storage")
@Tag("long")
class DamagedPacksTest {
  /** Together more than is kept in memory of tasks that wait. */
  private static final int TASKS = 100;

  private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[250_000]);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldTakeTheStateOfTheOthersWhenATaskCannotBeRead() throws Exception {
    // given tasks that a leader has on disk only, where they are damaged
    TestCluster cluster = clusters.of(3).start();
    CaxtonClient client = clusters.closing(cluster.client());
    for (int i = 0; i < TASKS; i++) {
      CaxtonException.join(
          client.tasks().submit(NewTask.newBuilder().setId("t" + i).setPayload(PAYLOAD).build()));
    }
    TestNode leader = cluster.awaitLeader();
    leader.takeSnapshot();
    await().until(() -> !packs(leader).isEmpty());
    for (Path pack : packs(leader)) {
      damage(pack);
    }

    // when somebody asks for them
    for (int i = 0; i < TASKS; i++) {
      Task task = CaxtonException.join(client.tasks().get("t" + i));
      assertThat(task.getPayload()).isEqualTo(PAYLOAD);
    }

    // then the node has the state of another one
    await()
        .atMost(Clusters.PATIENCE)
        .until(() -> Files.readString(leader.log()).contains("is serving requests again"));
    cluster.awaitAllReady();
    ReplicaAgreement.check(cluster.nodes().stream().map(TestNode::raw).toList());
  }

  private static List<Path> packs(TestNode node) throws IOException {
    try (Stream<Path> files = Files.walk(node.dataDir())) {
      return files.filter(file -> file.getFileName().toString().matches("packs-.*\\.run")).toList();
    }
  }

  private static void damage(Path pack) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(pack.toFile(), "rw")) {
      // What finds the rows stays as it is: it lies at the end.
      for (long at = 5_000; at < file.length() - 100_000; at += 30_000) {
        file.seek(at);
        int old = file.read();
        file.seek(at);
        // Two bits, because a single one would be corrected in place.
        file.write(old ^ 6);
      }
    }
  }
}
