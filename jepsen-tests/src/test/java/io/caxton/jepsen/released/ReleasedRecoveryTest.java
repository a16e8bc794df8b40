package io.caxton.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.jepsen.Needs;
import io.caxton.jepsen.node.FixedCluster;
import io.caxton.jepsen.node.NodeShim;
import io.caxton.jepsen.node.ReleasedBuild;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups and partition journals that a release wrote can be recovered by this build. */
@Tag("compatibility")
@Tag("long")
class ReleasedRecoveryTest {
  static final Baseline OUTPUT =
      new Baseline(
          "output-recovery", "Keep the field with its name and type, and add a new one beside it.");

  /** A restore ends leases and grants, so it changes what the other reads return. */
  private static final Pattern UNCHANGED_BY_RESTORE =
      Pattern.compile(
          ".*/(ReadEvents|LoadCheckpoint|ListRoutes|GetValue|ListQuestions|ListEffects|GetGroup"
              + "|ListDocuments|ListIdentities|ListTokens)");

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /** The first release had neither kind of file. */
  static List<Path> builds() {
    return ReleasedDataTest.buildsOfThisTier().stream()
        .filter(build -> !build.endsWith(ReleasedBuild.FIRST.commit()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("builds")
  void shouldVerifyAndRestoreItsBackup(Path build) throws Exception {
    Packed.unpack(build.resolve(ReleasedDataWriter.BACKUP), folder);
    ReleasedAnswers then = ReleasedAnswers.read(build);
    OldClient client = new OldClient(then.api());
    Path backups = folder.resolve("backups");
    try (TestCluster cluster = new TestCluster(1, folder)) {
      TestNode node = cluster.node("n1");
      new Terminal().run("backup verify " + backups);
      new Terminal().run("backup restore " + backups + " --data-dir=" + node.dataDir());
      cluster.start();
      await().atMost(PATIENCE).until(() -> node.raw().digest(0).getPosition() >= then.position());

      List<ReleasedAnswers.Read> reads =
          then.reads().stream()
              .filter(
                  read ->
                      UNCHANGED_BY_RESTORE.matcher(read.method()).matches()
                          || read.request().toStringUtf8().contains("backlog"))
              .toList();
      assertThat(reads).isNotEmpty();
      for (ReleasedAnswers.Read read : reads) {
        assertThat(client.text(read.method(), client.ask(node.raw().channel(), read)))
            .as(client.question(read))
            .isEqualTo(client.text(read.method(), read.answers()));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("builds")
  void shouldMergeWhatItBufferedDuringAPartition(Path build) throws Exception {
    Packed.unpack(build.resolve(ReleasedDataWriter.NODES), folder);
    Packed.unpack(build.resolve(PartitionJournals.FILE), folder);
    try (Turn turn = Turn.await();
        TestCluster cluster = FixedCluster.in(folder);
        CaxtonClient client = cluster.client(builder -> builder.fleet(PartitionJournals.FLEET))) {
      String addresses = "--addresses=" + String.join(",", cluster.clientAddresses());
      Terminal caxton =
          new Terminal(addresses, "--timeout=60s", "--fleet=" + PartitionJournals.FLEET);
      setClocksToDayAfter(build.resolve(PartitionJournals.FILE), cluster);
      cluster.node("n2").start();
      cluster.node("n3").start();
      cluster.awaitAllReady();
      caxton.run("value set stock owner majority");

      cluster.restartDown();

      await().atMost(PATIENCE).until(() -> client.values().get("stock").join().count("sold") == 5);
      try (StatefulAgent<String> agent = PartitionJournals.agent(client, folder)) {
        await().atMost(PATIENCE).until(() -> agent.apart().isEmpty());
        assertThat(agent.<String>read(text -> text)).isEqualTo("buffered");
      }
      caxton.run("conflict list");
      caxton.run("conflict show stock/owner");
      caxton.run("conflict resolve stock/owner --side=2");
      assertThat(client.values().get("stock").join().text("owner")).contains("minority");
      OUTPUT.assertKeptBy(caxton.seen());
    }
  }

  /** A buffered step that is older than 14 days becomes a conflict instead of being merged. */
  private void setClocksToDayAfter(Path archive, TestCluster cluster) throws IOException {
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      Instant written = zip.entries().nextElement().getLastModifiedTime().toInstant();
      Duration offset = Duration.between(Instant.now(), written).plusDays(1);
      NodeShim shim = Needs.nodeShim(folder);
      cluster
          .nodes()
          .forEach(node -> node.withShim(shim.controlFor(node.id())).shim().jumpTo(offset));
    }
  }
}
