package example;

import static example.ShopWorkflows.CHECKOUT;
import static example.ShopWorkflows.HOLD;
import static example.ShopWorkflows.OFFER;
import static example.ShopWorkflows.RESERVED;
import static example.ShopWorkflows.RETURN;
import static example.ShopWorkflows.TOTAL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import example.ShopWorkflows.Order;
import example.ShopWorkflows.Parcel;
import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(60)
@ExtendWith(CaxtonExtension.class)
class ShopWorkflowsTest {
  private Worker worker;

  @BeforeEach
  void start(CaxtonClient client) {
    worker = ShopWorkflows.start(client);
  }

  @AfterEach
  void stop() {
    worker.close();
  }

  @Test
  void chargesAnOrder(CaxtonClient client) {
    Order order = new Order("A7", List.of("tea", "cups"));
    RunHandle<String> handle = CHECKOUT.submit(client, "checkout-A7", order);
    assertEquals("charged 900", handle.result());
    assertEquals(900, TOTAL.submit(client, order).result());
  }

  @Test
  void asksForMoreAtTheCap(CaxtonClient client) throws Exception {
    Worker researcher =
        Worker.builder(client).handle(CappedResearch.RESEARCH, CappedResearch::research).start();
    try (researcher) {
      assertEquals(120, CappedResearch.submitAndApprove(client));
    }
  }

  @Test
  void waitsForAParcel(TestCluster caxton, CaxtonClient client) {
    RunHandle<String> returned = RETURN.submit(client, "return-A7", "A7");
    RunHandle<String> kept = RETURN.submit(client, "B2");
    RETURN.handle(client, "return-A7").signal("parcel-back", new Parcel(true), "event-42");
    caxton.advance(Duration.ofDays(3));
    assertEquals("accepted", returned.result());
    caxton.advance(Duration.ofDays(12));
    assertEquals("expired", kept.result());
  }

  @Test
  void racesAQuoteAgainstADeadline(TestCluster caxton, CaxtonClient client) {
    assertEquals("450 cents", OFFER.submit(client, "tea").result());
    client.queues().pause("quote").join();
    RunHandle<String> slow = OFFER.submit(client, "tea");
    caxton.advance(Duration.ofMinutes(6));
    assertEquals("no offer", slow.result());
  }

  @Test
  void releasesACancelledHold(TestCluster caxton, CaxtonClient client) {
    RunHandle<String> handle = HOLD.submit(client, "tea");
    caxton.advance(Duration.ofMinutes(1));
    assertEquals(Set.of("tea"), RESERVED);
    handle.cancel();
    caxton.advance(Duration.ofMinutes(1));
    assertEquals(Set.of(), RESERVED);
  }
}
