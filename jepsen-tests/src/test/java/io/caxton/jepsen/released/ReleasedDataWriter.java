package io.caxton.jepsen.released;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.node.FixedCluster;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.GetDigestResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes what three nodes of the build on the class path leave on their disks, and what they said
 * of it. {@code bin/keep-release} runs it.
 */
final class ReleasedDataWriter {
  static final String NODES = "nodes.zip";
  static final String BACKUP = "backup.zip";
  private static final List<String> FLEETS = List.of("", "second");
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private ReleasedDataWriter() {}

  /** The folder to write to, and one for the nodes to work in. */
  public static void main(String[] args) throws IOException {
    Path kept = Files.createDirectories(Path.of(args[0]));
    Path work = Files.createDirectories(Path.of(args[1])).toAbsolutePath();
    try (Turn turn = Turn.take();
        TestCluster cluster = FixedCluster.in(work)) {
      // This one forgets the log that its snapshots cover.
      cluster.node("n1").set("log-entries-kept", 0);
      cluster.start();
      Teller.await(
          "the newest feature level",
          () ->
              cluster
                  .awaitLeader()
                  .raw()
                  .view()
                  .filter(view -> view.getFeatureLevel() == FeatureLevel.NEWEST)
                  .isPresent());

      CaxtonClient client = cluster.client(builder -> builder.fleet(PartitionJournals.FLEET));
      client.values().declare("stock", Fields.counter("sold")).join();
      live(cluster);
      StatefulAgent<String> agent = PartitionJournals.agent(client, work);
      backUp(cluster, work, kept);
      ReleasedAnswers answers = ask(cluster.awaitLeader());
      answers.write(kept);
      stop(cluster, answers.position());
      check(cluster, answers);
      List<Path> data = cluster.nodes().stream().map(TestNode::dataDir).toList();
      Packed.pack(work, data, kept.resolve(NODES));
      PartitionJournals.write(cluster, agent, work, kept);
      try (Stream<Path> files = Files.list(kept)) {
        for (Path file : files.sorted().toList()) {
          System.out.println(file + ": " + Files.size(file) + " bytes");
        }
      }
    }
    // The agent cannot close without a cluster.
    System.exit(0);
  }

  private static void backUp(TestCluster cluster, Path work, Path kept) throws IOException {
    Path backups = work.resolve("backups");
    int exitCode =
        io.caxton.client.cli.Main.commandLine()
            .execute(
                "backup",
                "create",
                backups.toString(),
                "--addresses=" + String.join(",", cluster.clientAddresses()));
    if (exitCode != 0) {
      throw new IllegalStateException("backup create exited with " + exitCode);
    }
    Packed.pack(work, List.of(backups), kept.resolve(BACKUP));
  }

  /**
   * So that n1 has a base, a delta and two runs of bodies, n2 a snapshot with bodies and an older
   * one without, n3 only the one without; and all a log that goes on, in closed segments too.
   */
  private static void live(TestCluster cluster) {
    for (String fleet : FLEETS) {
      new WorkStory(new Teller(cluster, fleet)).tell();
    }
    snapshot(cluster, "n1", "n2", "n3");
    cluster.transferLeadershipTo(cluster.node("n2"));
    for (String fleet : FLEETS) {
      new MemoryStory(new Teller(cluster, fleet)).tell();
    }
    RunStory.tell(new Teller(cluster, "runs"));
    TenantStory.tell(new Teller(cluster, "tenant"));
    RunStory.backlog(new Teller(cluster, "backlog"));
    snapshot(cluster, "n1", "n2");
    cluster.transferLeadershipTo(cluster.node("n3"));
    new MemoryStory(new Teller(cluster, "")).goOn();
    snapshot(cluster, "n1");
    cluster.transferLeadershipTo(cluster.node("n1"));
    new MemoryStory(new Teller(cluster, "third")).goOn();
    TenantStory.tell(new Teller(cluster, "late-tenant"));
  }

  private static void snapshot(TestCluster cluster, String... nodes) {
    for (String node : nodes) {
      Teller.await("a snapshot of " + node, () -> takesSnapshot(cluster.node(node)));
    }
  }

  private static boolean takesSnapshot(TestNode node) {
    try {
      node.takeSnapshot();
      return true;
    } catch (StatusRuntimeException notNow) {
      return false;
    }
  }

  private static ReleasedAnswers ask(TestNode node) {
    GetDigestResponse state = node.raw().digest(0);
    List<ReleasedAnswers.Read> reads = new ArrayList<>();
    for (String fleet :
        List.of("", "second", "third", "runs", "backlog", "tenant", "late-tenant")) {
      reads.addAll(Reads.of(node.raw().channel(), fleet, state.getPosition()));
    }
    return new ReleasedAnswers(Api.files(), state.getPosition(), state.getDigest(), reads);
  }

  private static void stop(TestCluster cluster, long position) {
    for (TestNode node : cluster.nodes()) {
      // So that what was noted is in everybody's log.
      node.raw().digest(position);
    }
    // A graceful stop can take a snapshot, which would leave no log to replay.
    cluster.killAll();
    for (TestNode node : cluster.nodes()) {
      if (node.awaitEnd(PATIENCE).isEmpty()) {
        throw new IllegalStateException(node + " does not stop: " + node.lastWords(9));
      }
    }
  }

  private static void check(TestCluster cluster, ReleasedAnswers answers) throws IOException {
    for (TestNode node : cluster.nodes()) {
      if (NodeData.digestAt(answers.position(), node.dataDir()) != answers.digest()) {
        throw new IllegalStateException(node + " has another digest on disk than it said");
      }
    }
  }
}
