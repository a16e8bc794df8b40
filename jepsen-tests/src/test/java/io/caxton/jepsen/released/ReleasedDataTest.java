package io.caxton.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.node.FixedCluster;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What released builds left on their disks is taken up whole: see docs/internals/extending.md. The
 * files are never written again to make this pass.
 */
@Tag("compatibility")
class ReleasedDataTest {
  private static final Path RELEASED = Path.of("src/test/resources/released");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<Path> builds() throws IOException {
    try (Stream<Path> folders = Files.list(RELEASED)) {
      return folders.filter(Files::isDirectory).sorted().toList();
    }
  }

  static List<Path> buildsOfThisTier() {
    return TestedReleases.ofThisTier().stream()
        .map(build -> RELEASED.resolve(build.commit()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("builds")
  void shouldComeToTheSameDigestFromTheDiskOfEachNode(Path build) throws Exception {
    ReleasedAnswers then = ReleasedAnswers.read(build);
    Packed.unpack(build.resolve(ReleasedDataWriter.NODES), folder);
    try (TestCluster cluster = FixedCluster.in(folder)) {
      for (TestNode node : cluster.nodes()) {
        assertThat(NodeData.digestAt(then.position(), node.dataDir()))
            .as("the digest of %s at %d", node.id(), then.position())
            .isEqualTo(then.digest());
      }
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("buildsOfThisTier")
  void shouldStartOnItAndAnswerAsTheReleasedBuildDid(Path build) throws Exception {
    ReleasedAnswers then = ReleasedAnswers.read(build);
    OldClient client = new OldClient(then.api());
    Packed.unpack(build.resolve(ReleasedDataWriter.NODES), folder);
    try (Turn turn = Turn.await();
        TestCluster cluster = FixedCluster.in(folder).start()) {
      // The answers may be newer than the position that the reads ask for.
      long answered = client.newestPosition(then.reads());
      for (TestNode node : cluster.nodes()) {
        node.raw().digest(answered);
        for (ReleasedAnswers.Read read : then.reads()) {
          assertThat(client.text(read.method(), client.ask(node.raw().channel(), read)))
              .as("%s of %s", client.question(read), node.id())
              .isEqualTo(client.text(read.method(), read.answers()));
        }
      }
    }
  }
}
