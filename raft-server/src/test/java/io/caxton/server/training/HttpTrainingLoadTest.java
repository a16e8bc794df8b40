package io.caxton.server.training;

import io.caxton.server.EmbeddedNode;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpTrainingLoadTest {
  @Test
  void shouldSendOnlyRequestsThatSucceed(@TempDir Path directory) {
    try (EmbeddedNode node = EmbeddedNode.start(directory, Instant.now())) {
      HttpTrainingLoad.run(node.adminAddress(), 0);
    }
  }
}
