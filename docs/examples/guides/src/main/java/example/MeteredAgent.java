package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.run.Budgets;

/** Charges a scripted model call to a token budget. */
public final class MeteredAgent {
  static ByteString handle(TaskContext task) {
    EffectPolicy policy = EffectPolicy.REPEAT.charging(Budgets.charge("acme", "tokens", 4_000));
    return task.recorded()
        .effect(
            "model",
            policy,
            call -> {
              // A real model reports its token usage with the response.
              call.spent(Budgets.charge("acme", "tokens", 1_200));
              return ByteString.copyFromUtf8("a scripted summary");
            });
  }

  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("summarizer")
        .queues("summaries")
        .handler(MeteredAgent::handle)
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
