package example;

import static example.RefundAgent.REFUND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import example.RefundAgent.Refund;
import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(CaxtonExtension.class)
class RefundAgentTest {
  @Test
  void paysAfterTheApprovalAndTheSleep(TestCluster caxton) throws Exception {
    CaxtonClient client = caxton.client();
    try (Worker worker = Worker.builder(client).handle(REFUND, RefundAgent::refund).start()) {
      RunHandle<String> handle = REFUND.submit(client, "refund-A7", new Refund("A7"));
      handle.awaitQuestion("approve", Duration.ofSeconds(30)).answer("yes", "support");
      caxton.advance(Duration.ofMinutes(1));
      assertEquals("receipt-A7", handle.result(Duration.ofSeconds(30)));
    }
  }
}
