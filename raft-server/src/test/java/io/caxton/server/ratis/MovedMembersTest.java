package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.v1.NodeAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that come back under other addresses than the log says. */
@Tag("slow")
class MovedMembersTest {
  @TempDir Path directory;

  @Test
  void shouldGoOnWithMembersThatCameBackElsewhere() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      // given a majority that comes back under other addresses
      cluster.write(1);
      TestCluster.Node stays = cluster.leader();
      List<TestCluster.Node> moved = cluster.nodes.stream().filter(node -> node != stays).toList();
      moved.forEach(TestCluster.Node::stop);
      for (TestCluster.Node node : moved) {
        node.address = TestCluster.address(node.id);
        node.start();
      }

      // when the nodes find each other
      tellAll(cluster);

      // then the log goes on, and says where they are
      cluster.write(2);
      cluster.awaitSame(moved.toArray(TestCluster.Node[]::new));
      await()
          .atMost(TestCluster.PATIENCE)
          .untilAsserted(
              () -> {
                record(cluster.leader());
                for (TestCluster.Node node : cluster.nodes) {
                  assertThat(new LogEndOf(node).members())
                      .containsExactlyInAnyOrderElementsOf(
                          cluster.nodes.stream().map(one -> one.address).toList());
                }
              });

      // and whoever starts again needs to be told nothing
      stays.stop();
      stays.bootstrap = List.of();
      stays.start();
      cluster.write(3);
      cluster.awaitSame(stays);
      assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
    }
  }

  private record LogEndOf(TestCluster.Node node) {
    List<NodeAddress> members() throws Exception {
      return StoppedLog.in(node.raft()).orElseThrow().end().members();
    }
  }

  private static void tellAll(TestCluster cluster) {
    for (TestCluster.Node node : cluster.nodes) {
      cluster.nodes.forEach(other -> node.consensus.reached(other.address));
    }
  }

  private static void record(TestCluster.Node leader) throws Exception {
    try {
      leader.consensus.recordAddresses().get();
    } catch (ExecutionException notYet) {
      // One change after the other.
    }
  }
}
