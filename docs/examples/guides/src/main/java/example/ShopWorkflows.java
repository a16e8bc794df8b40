package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The workflows of the guides on steps, signals, races and cancellation. */
public final class ShopWorkflows {
  record Order(String id, List<String> items) {}

  static final Workflow<Order, String> CHECKOUT =
      Workflow.of("checkout", Order.class, String.class);

  static String checkout(DurableRun run, Order order) {
    int cents = run.step("price", Integer.class, () -> 450 * order.items().size());
    return run.effect("charge", String.class, call -> charge(cents, call.idempotencyKey()));
  }

  record Parcel(boolean intact) {}

  static final Workflow<String, String> RETURN = Workflow.of("return", String.class, String.class);

  static String awaitReturn(DurableRun run, String orderId) {
    Optional<Parcel> parcel =
        run.signal("parcel", "parcel-back", Parcel.class, Duration.ofDays(14));
    if (parcel.isEmpty()) {
      return "expired";
    }
    run.sleep("inspection", Duration.ofDays(2));
    return parcel.get().intact() ? "accepted" : "rejected";
  }

  static final Workflow<String, Integer> QUOTE = Workflow.of("quote", String.class, Integer.class);
  static final Workflow<Order, Integer> TOTAL = Workflow.of("total", Order.class, Integer.class);

  static int total(DurableRun run, Order order) {
    List<Pending<Integer>> quotes = new ArrayList<>();
    for (String item : order.items()) {
      quotes.add(run.start("quote-" + quotes.size(), QUOTE, item));
    }
    return run.all("quotes", quotes).stream().mapToInt(Integer::intValue).sum();
  }

  static final Workflow<String, String> OFFER = Workflow.of("offer", String.class, String.class);

  static String offer(DurableRun run, String item) {
    Pending<Integer> quote = run.start("quote", QUOTE, item);
    Pending<Void> deadline = run.startSleep("deadline", Duration.ofMinutes(5));
    if (run.any("race", quote, deadline) == deadline) {
      quote.cancel();
      return "no offer";
    }
    return quote.get() + " cents";
  }

  static final Workflow<String, String> HOLD = Workflow.of("hold", String.class, String.class);
  static final Workflow<String, Void> RELEASE = Workflow.of("release", String.class, Void.class);

  static String hold(DurableRun run, String item) {
    DurableRun.Cleanup cleanup = run.onCancel("undo", RELEASE, item);
    run.step("reserve", () -> RESERVED.add(item));
    run.signal("payment", "paid", Void.class);
    cleanup.dismiss();
    return "sold";
  }

  static Void release(DurableRun run, String item) {
    run.step("release", () -> RESERVED.remove(item));
    return null;
  }

  /** A stand-in for a warehouse. */
  static final Set<String> RESERVED = ConcurrentHashMap.newKeySet();

  /** A stand-in for a payment service. */
  static String charge(int cents, String idempotencyKey) {
    return "charged " + cents;
  }

  static Worker start(CaxtonClient client) {
    return Worker.builder(client)
        .declareOptions()
        .handle(CHECKOUT, ShopWorkflows::checkout)
        .handle(RETURN, ShopWorkflows::awaitReturn)
        .handle(QUOTE, (run, item) -> 450)
        .handle(TOTAL, ShopWorkflows::total)
        .handle(OFFER, ShopWorkflows::offer)
        .handle(HOLD, ShopWorkflows::hold)
        .handle(RELEASE, ShopWorkflows::release)
        .start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
