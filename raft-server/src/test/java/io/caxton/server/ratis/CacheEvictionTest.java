package io.caxton.server.ratis;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheEvictionTest {
  @Test
  void shouldStopEvictionBeforeShutdownTakesTheWriteLock(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).start()) {
      TestCluster.Node node = cluster.leader();
      RaftServer.Division division = node.consensus.started().division();
      String name = division.getMemberId() + "-cacheEviction";
      Thread eviction =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().startsWith(name))
              .findAny()
              .orElseThrow();
      Thread stopping = new Thread(node::stop);
      AutoCloseableLock lock = ((RaftLogBase) division.getRaftLog()).readLock();
      try {
        stopping.start();
        await().until(() -> !eviction.isAlive());
      } finally {
        lock.close();
        stopping.join();
      }
    }
  }
}
