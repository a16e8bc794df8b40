package io.caxton.client.cli.demo;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.cluster.JavaProgram;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.run.Budgets;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The demo's durable agent. Its model is scripted: it calls no LLM, and its token counts are made
 * up.
 */
public final class RefundAgent {
  /** The run during which the agent's process crashes once. */
  public static final String CRASHING_RUN = "refund-emma";

  record Complaint(String book, int cents, String message) {}

  record Order(String book, int cents, String status) {}

  record Advice(String action, String reason) {}

  record Payment(String book, int cents) {}

  private static final Workflow<Complaint, String> REFUND =
      Workflow.of("refunds", Complaint.class, String.class);
  private static final Workflow<String, String> NOTIFY =
      Workflow.of("notices", String.class, String.class);
  private static final String BUDGET = "scripted-model";
  private static final EffectPolicy MODEL_CALL =
      EffectPolicy.REPEAT.charging(BUDGET, "tokens", 500);
  private static final int UNAPPROVED_CENTS_MAX = 2_000;

  private RefundAgent() {}

  private static String refund(DurableRun run, Complaint complaint) {
    Order order =
        run.step(
            "load-order",
            Order.class,
            () -> after(200, new Order(complaint.book(), complaint.cents(), "delivered")));
    Advice advice =
        run.effect(
            "scripted-model", Advice.class, MODEL_CALL, call -> advise(run, complaint, call));
    Payment payment = new Payment(order.book(), order.cents());
    if (payment.cents() > UNAPPROVED_CENTS_MAX) {
      if (!run.approve("approve", "Refund " + order.book() + "? " + advice.reason(), payment)) {
        return "declined";
      }
      if (!run.signal("parcel", "parcel-returned", Duration.ofDays(14))) {
        return "the book was not returned";
      }
    }
    run.sleep("cool-off", Duration.ofSeconds(1));
    String receipt =
        run.effect("pay", String.class, call -> after(400, "receipt " + call.idempotencyKey()));
    run.call("notify", NOTIFY, "We have refunded <b>" + order.book() + "</b>.");
    return receipt;
  }

  private static Advice advise(DurableRun run, Complaint complaint, EffectCall.Try call)
      throws InterruptedException {
    if (run.id().equals(CRASHING_RUN) && call.number() == 1) {
      Runtime.getRuntime().halt(1);
    }
    call.spent(BUDGET, "tokens", 312);
    return after(800, new Advice("refund", "The customer wrote: " + complaint.message()));
  }

  /** Simulates the latency of an external system. */
  private static <T> T after(long millis, T result) throws InterruptedException {
    Thread.sleep(millis);
    return result;
  }

  /**
   * Submits one refund that needs an approval and one that does not. Repeating this adds no runs.
   */
  static void submitExamples(CaxtonClient client) {
    CaxtonException.join(
        client.budgets().put(Budgets.charge(BUDGET, "tokens", 20_000), Duration.ofHours(1)));
    REFUND.submit(client, CRASHING_RUN, new Complaint("Emma", 4_900, "Chapter 3 is missing."));
    REFUND.submit(client, "refund-walden", new Complaint("Walden", 900, "The cover is torn."));
  }

  static ProcessBuilder process(String address) {
    return new ProcessBuilder(JavaProgram.agent(RefundAgent.class, List.of(address)))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
  }

  public static void main(String[] args) throws IOException {
    CaxtonClient client =
        CaxtonClient.builder().environment(Map.of()).addresses(args).clientName("bookshop").build();
    Worker.builder(client)
        .concurrency(1) // The crash then interrupts only one run.
        .lease(Duration.ofSeconds(3))
        .handle(REFUND, RefundAgent::refund)
        .handle(
            NOTIFY,
            (run, text) -> {
              run.step(
                  "save",
                  () -> CaxtonException.join(client.documents().put("notices/" + run.id(), text)));
              return text;
            })
        .start();
    // Standard input closes when the demo ends.
    while (System.in.read() >= 0) {}
    Runtime.getRuntime().halt(0);
  }
}
