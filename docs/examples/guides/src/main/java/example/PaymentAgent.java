package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.TaskContext;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Calls a simulated payment service whose first response is lost. */
public final class PaymentAgent {
  static ByteString handle(TaskContext task) {
    EffectPolicy policy =
        EffectPolicy.REPEAT.tries(3, Duration.ofMillis(200)).timeout(Duration.ofSeconds(10));
    return task.recorded()
        .effect(
            "pay",
            policy,
            call -> {
              System.out.println("Try " + call.number() + " with key " + call.idempotencyKey());
              if (call.number() == 1) {
                throw new SocketTimeoutException("simulated lost response");
              }
              return ByteString.copyFromUtf8("paid");
            });
  }

  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("payer")
        .queues("payments")
        .handler(PaymentAgent::handle)
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
