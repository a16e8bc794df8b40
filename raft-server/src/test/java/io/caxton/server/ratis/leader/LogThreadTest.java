package io.caxton.server.ratis.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.server.ratis.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if Ratis renames the thread or the class that writes its log. */
class LogThreadTest {
  @TempDir Path directory;

  @Test
  void shouldNoticeThatTheLogWriterOfRatisHasEnded() throws Exception {
    LogThread writer;
    try (TestCluster cluster = new TestCluster(directory, 1).start()) {
      cluster.write(1);
      writer = new LogThread(cluster.leaderDivision());

      assertThat(reportsDeath(writer)).as("an idle writer counts as dead").isFalse();
    }

    await("LogThread finds the writer by its name and sees it end")
        .atMost(Duration.ofSeconds(30))
        .until(() -> reportsDeath(writer));
  }

  private static boolean reportsDeath(LogThread writer) {
    return IntStream.range(0, 100).anyMatch(check -> writer.hasDied(1));
  }
}
