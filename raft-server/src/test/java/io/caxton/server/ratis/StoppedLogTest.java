package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.consensus.LogPosition;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.Record;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoppedLogTest {
  @TempDir Path directory;

  @Test
  @Tag("long")
  void shouldLeaveTheClusterToOneNodeWithAllThatItHas() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      // given a part of the log in a snapshot, and a part behind it
      for (long tick = 1; tick <= 10; tick++) {
        cluster.write(tick);
      }
      cluster.takeSnapshots();
      cluster.write(11);
      cluster.awaitSame(cluster.nodes.toArray(TestCluster.Node[]::new));
      TestCluster.Node survivor = cluster.follower();
      List<Long> ticks = survivor.state.ticks();
      cluster.nodes.forEach(TestCluster.Node::stop);

      // when
      StoppedLog log = StoppedLog.in(survivor.raft()).orElseThrow();
      assertThat(log.end().members())
          .extracting(NodeAddress::getNodeId)
          .containsExactlyInAnyOrder("n1", "n2", "n3");
      log.found("another", survivor.address, LogPosition.NONE, tick(77));
      survivor.clusterKey = "another";
      survivor.start();

      // then it leads alone, also after another start
      cluster.write(12);
      survivor.stop();
      survivor.start();
      cluster.write(13);
      assertThat(survivor.state.ticks())
          .startsWith(ticks.toArray(Long[]::new))
          .endsWith(77L, 12L, 13L);
      assertThat(cluster.leader().consensus.status().members())
          .extracting(NodeAddress::getNodeId)
          .containsExactly(survivor.id);

      // and takes in others
      TestCluster.Node added = cluster.add("n4");
      added.clusterKey = "another";
      added.start();
      survivor.consensus.addListener(added.address).get(20, TimeUnit.SECONDS);
      cluster.awaitSame(added);
      assertThat(survivor.halts).isEmpty();
      assertThat(added.halts).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void shouldGoOnFromASnapshotThatIsAheadOfTheLog() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).start()) {
      // given a snapshot as it is fetched from another node
      cluster.write(1);
      TestCluster.Node survivor = cluster.leader();
      survivor.stop();
      LogPosition ahead = new LogPosition(survivor.state.position.term(), 100);
      survivor.state.apply(ahead, tick(2), Optional.empty());
      survivor.state.onSnapshot = () -> {};
      survivor.state.beginSnapshot();

      // when
      StoppedLog.in(survivor.raft())
          .orElseThrow()
          .found("another", survivor.address, ahead, tick(3));
      survivor.clusterKey = "another";
      survivor.start();
      cluster.write(4);

      // then
      assertThat(survivor.state.ticks()).endsWith(1L, 2L, 3L, 4L);
    }
  }

  private static Record tick(long tick) {
    return Record.newBuilder().setTick(tick).build();
  }
}
