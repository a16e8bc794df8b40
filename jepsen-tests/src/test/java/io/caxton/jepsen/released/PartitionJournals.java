package io.caxton.jepsen.released;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The files in which a node and an agent buffer their writes during a network partition. */
final class PartitionJournals {
  static final String FILE = "partition.zip";
  static final String FLEET = "partitioned";
  private static final String JOURNAL = "journal";

  private PartitionJournals() {}

  /** Starts the agent whose state is the text of its events. */
  static StatefulAgent<String> agent(CaxtonClient client, Path folder) {
    StateType<String> type =
        StateType.of(
            "text",
            () -> "",
            (text, event) -> text + event.body().toStringUtf8(),
            ByteString::copyFromUtf8,
            ByteString::toStringUtf8);
    return StatefulAgent.builder(client, type)
        .id("offline")
        .lease(Duration.ofHours(1))
        .checkpointOnClose(false)
        .apart(folder.resolve(JOURNAL), 100_000)
        .onMessage((text, message) -> new Step())
        .start();
  }

  /** Buffers writes in the agent and in node n1 while the other nodes are down. */
  static void write(TestCluster stopped, StatefulAgent<String> agent, Path work, Path kept)
      throws IOException {
    agent.step(text -> new Step().event("buffered"));
    TestNode node = stopped.node("n1");
    node.start();
    try (CaxtonClient client = stopped.client(builder -> builder.fleet(FLEET))) {
      Teller.await("n1 to start", () -> node.raw().view().isPresent());
      client
          .values()
          .orApart()
          .update("stock", Fields.add("sold", 5), Fields.set("owner", "minority"))
          .join();
      node.kill();
    }
    Packed.pack(
        work, List.of(node.dataDir().resolve("apart"), work.resolve(JOURNAL)), kept.resolve(FILE));
  }
}
