package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;

/** Charges a scripted model call to a budget. */
public final class MeteredAgent {
  static final Workflow<String, String> SUMMARIZE =
      Workflow.of("summarize", String.class, String.class);

  static String summarize(DurableRun run, String text) {
    return run.effect(
        "model",
        String.class,
        EffectPolicy.REPEAT.charging("acme", "tokens", 4_000),
        call -> {
          call.spent("acme", "tokens", 1_200);
          return "a summary";
        });
  }

  static Worker start(CaxtonClient client) {
    return Worker.builder(client)
        .declareOptions()
        .handle(SUMMARIZE, MeteredAgent::summarize)
        .start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
