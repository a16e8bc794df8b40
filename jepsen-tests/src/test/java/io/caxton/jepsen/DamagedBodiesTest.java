package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.CheckpointPolicy;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.Event;
import io.caxton.v1.ReadEventsRequest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader's disk loses bodies while it runs. */
@Tag("storage")
@Tag("long")
class DamagedBodiesTest {
  private static final String ID = "writer";
  private static final int EVENTS = 300;

  private static final StateType<Long> SUM =
      StateType.of(
          "sum",
          () -> 0L,
          (sum, event) -> sum + event.body().byteAt(0),
          sum -> ByteString.copyFromUtf8(sum + " " + "x".repeat(100_000)),
          bytes -> Long.valueOf(bytes.toStringUtf8().split(" ")[0]));

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldReadWhatTheLeaderHasLostFromTheOthers() throws Exception {
    // given an agent whose events and checkpoints are on disk, and damaged there on the leader
    TestCluster cluster = clusters.of(3).set("scrub-bytes-per-second", 0).start();
    CaxtonClient client = clusters.closing(cluster.client());
    long sum = live(client);
    TestNode leader = cluster.awaitLeader();
    leader.takeSnapshot();
    await().until(() -> !bodies(leader).isEmpty());
    for (Path run : bodies(leader)) {
      Files.delete(leader.dataDir().resolve("scrub/" + run.getFileName() + ".parity"));
      damage(run);
    }

    // when its journal is read at the leader, then every event is there
    List<Long> seqs = new ArrayList<>();
    client
        .journals()
        .read(
            ReadEventsRequest.newBuilder().setAgentId(ID).build(),
            (events, last) -> events.stream().map(Event::getSeq).forEach(seqs::add))
        .done()
        .get(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(seqs).hasSize(EVENTS);

    // and when the agent comes back, then from its newest checkpoint, which nobody gives up
    try (StatefulAgent<Long> again = agent(client)) {
      long same = again.read(state -> state);
      assertThat(same).isEqualTo(sum);
      assertThat(again.recovery().eventsApplied()).isZero();
    }
    assertThat(leader.lastWords(1_000)).contains("stored items from another node");
  }

  private static long live(CaxtonClient client) {
    try (StatefulAgent<Long> agent = agent(client)) {
      for (int i = 0; i < EVENTS; i++) {
        ByteString body = ByteString.copyFrom(new byte[] {(byte) (i % 100), 1, 2, 3});
        agent.step(state -> new Step().event(body));
      }
      CaxtonException.join(agent.checkpoint());
      return agent.read(state -> state);
    }
  }

  private static StatefulAgent<Long> agent(CaxtonClient client) {
    return StatefulAgent.builder(client, SUM)
        .id(ID)
        .keepJournal()
        .checkpoints(CheckpointPolicy.onDemand())
        .checkpointOnClose(false)
        .onMessage((state, message) -> new Step())
        .start();
  }

  private static List<Path> bodies(TestNode node) throws IOException {
    try (Stream<Path> files = Files.walk(node.dataDir())) {
      return files
          .filter(file -> file.getFileName().toString().matches("bodies-.*\\.run"))
          .toList();
    }
  }

  /** In place, as a bad disk does, while the server has the file mapped. */
  private static void damage(Path run) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(run.toFile(), "rw")) {
      // The footer stays, so that only pages are found to be wrong.
      for (long at = 5_000; at < file.length() - 10_000; at += 3_000) {
        file.seek(at);
        int old = file.read();
        file.seek(at);
        file.write(old ^ 4);
      }
    }
  }
}
