package io.caxton.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.config.Config;
import io.caxton.state.limit.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestClockTest {
  private static final String ANY_PORT = "127.0.0.1:0";

  @Test
  void shouldNotReportATimeBeforeTheOneThatTimersHaveReached(@TempDir Path folder) {
    // given
    Map<String, String> settings =
        Map.of(
            "data-dir",
            folder.toString(),
            "bootstrap",
            "true",
            "peers",
            "n1=" + ANY_PORT + "/" + ANY_PORT,
            "client-address",
            ANY_PORT,
            "raft-address",
            ANY_PORT,
            "admin-address",
            ANY_PORT,
            "disk-free-bytes-min",
            "0");
    AtomicLong limitMillis = new AtomicLong(Long.MAX_VALUE);
    Surroundings machine =
        new Surroundings(() -> Math.min(limitMillis.get(), System.currentTimeMillis()), true);
    try (NodeServer node =
        new NodeServer(Config.read(Optional.empty(), Map.of(), settings), machine)) {
      node.start();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> node.serves(FeatureLevel.NEWEST));
      long before = node.timeLapse().wallMillis();
      node.timeLapse().pass(Duration.ofHours(9), Duration.ofSeconds(10));

      // when the machine's clock is behind the leader's, as rounding alone can make it
      limitMillis.set(before - 1);

      // then
      assertThat(node.timeLapse().wallMillis())
          .isGreaterThanOrEqualTo(before + Duration.ofHours(9).toMillis());
    }
  }
}
