package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.caxton.client.CaxtonClient;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(CaxtonExtension.class)
class SumAgentTest {
  @Test
  void keepsItsSumAcrossARestart(TestCluster caxton) throws Exception {
    CaxtonClient client = caxton.client();
    try (var agent = SumAgent.start(client)) {
      assertEquals(5L, SumAgent.ADD.submit(client, 5L).result(Duration.ofSeconds(30)));
    }
    try (var agent = SumAgent.start(client)) {
      assertEquals(12L, SumAgent.ADD.submit(client, 7L).result(Duration.ofSeconds(30)));
    }
  }
}
