package io.caxton.jepsen.demo.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.server.EmbeddedNode;
import io.caxton.v1.ReadOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
@Tag("long")
class FilesAgentTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void shouldRegisterAgainAfterLosingItsLease(@TempDir Path dir) throws Exception {
    Path log = dir.resolve("agent.log");
    try (EmbeddedNode node = EmbeddedNode.start(dir.resolve("n1"), Instant.now());
        CaxtonClient client = CaxtonClient.builder().addresses(node.address()).build()) {
      Process agent =
          new ProcessBuilder(FilesAgent.command(List.of(node.address()), "a", dir, 1, 0))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        await().atMost(MINUTE).until(() -> Files.readString(log).contains("registered"));

        node.silence("a");
        node.advance(MINUTE, Duration.ZERO);

        await()
            .atMost(MINUTE)
            .until(
                () ->
                    !agent.isAlive()
                        || client
                                .agents()
                                .get("a", ReadOptions.getDefaultInstance())
                                .join()
                                .getAgent()
                                .getEpoch()
                            > 1);
        assertThat(agent.isAlive()).as(Files.readString(log)).isTrue();
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }
}
