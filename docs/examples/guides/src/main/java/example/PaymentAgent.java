package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Makes a payment whose response is lost, and looks up its result. */
public final class PaymentAgent {
  static final Workflow<Integer, String> PAY = Workflow.of("pay", Integer.class, String.class);
  static final Map<String, String> RECEIPTS = new ConcurrentHashMap<>();

  static String charge(String key, int cents) throws SocketTimeoutException {
    RECEIPTS.put(key, "paid " + cents);
    throw new SocketTimeoutException("The response was lost.");
  }

  static String pay(DurableRun run, int cents) {
    EffectPolicy policy =
        run.askOtherSide(
                String.class, call -> Optional.ofNullable(RECEIPTS.get(call.idempotencyKey())))
            .tries(3, Duration.ofMillis(500))
            .timeout(Duration.ofSeconds(10));
    return run.effect("charge", String.class, policy, call -> charge(call.idempotencyKey(), cents));
  }

  static Worker start(CaxtonClient client) {
    return Worker.builder(client).declareOptions().handle(PAY, PaymentAgent::pay).start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
