package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import example.RefundAgent.Refund;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(CaxtonExtension.class)
class RefundCrashTest {
  @Test
  void paysOnceWhereverItCrashes(TestCluster caxton) {
    caxton
        .check(RefundAgent.REFUND, RefundAgent::refund, new Refund("A7"))
        .setup(Shop.PAYMENTS::clear)
        .drive(run -> run.awaitQuestion("approve", Duration.ofSeconds(20)).answer("yes"))
        .verify(receipt -> assertEquals(1, Shop.PAYMENTS.size()));
  }
}
