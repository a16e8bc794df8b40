package example;

import example.Shop.Order;
import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;

public final class RefundAgent {
  record Refund(String order) {}

  static final Workflow<Refund, String> REFUND = Workflow.of("refund", Refund.class, String.class);

  static String refund(DurableRun run, Refund request) {
    // A step's result is recorded, so the order is not loaded again after a crash.
    Order order = run.step("load", Order.class, () -> Shop.load(request.order()));

    // Waiting needs no running process, whether it takes ten seconds or ten days.
    if (!run.approve("approve", "Refund this order?", order)) {
      return "declined";
    }

    // If a crash interrupts the payment, it is retried with the same idempotency key.
    return run.effect("pay", String.class, call -> Shop.refund(order, call.idempotencyKey()));
  }

  public static void main(String[] addresses) {
    CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
    Worker.builder(client).declareOptions().handle(REFUND, RefundAgent::refund).start();
    System.out.println("Process " + ProcessHandle.current().pid() + " is ready");
  }
}
