package io.caxton.server.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.ratis.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if Ratis renames the thread of its election timer. */
class ListenerTimerTest {
  @TempDir Path directory;

  @Test
  void shouldEndTheElectionTimerOfRatisOnlyBeforeAConfigurationEntry() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).start()) {
      RaftServer.Division listener = cluster.restartedListener();
      ListenerTimer.endBefore(List.of(LogEntryProto.getDefaultInstance()), listener);
      assertThat(timers(listener)).hasSize(1);

      LogEntryProto configuration =
          LogEntryProto.newBuilder()
              .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
              .build();
      ListenerTimer.endBefore(List.of(configuration), listener);

      assertThat(timers(listener)).as("timers that ListenerTimer did not find by name").isEmpty();
    }
  }

  /** Finds the timers by their class, independently of the thread name. */
  private static List<Thread> timers(RaftServer.Division division) throws ClassNotFoundException {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(Class.forName("org.apache.ratis.server.impl.FollowerState")::isInstance)
        .filter(thread -> division.getThreadGroup().parentOf(thread.getThreadGroup()))
        .toList();
  }
}
