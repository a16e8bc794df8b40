package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.util.ArrayList;
import java.util.List;

/** A streaming agent with parallel tools. Its model and its bank are scripted. */
public final class SupportAgent {
  record Reply(String text, List<String> refunds) {}

  static final Workflow<String, String> SUPPORT =
      Workflow.of("support", String.class, String.class);

  static Reply askModel(DurableRun run, List<String> messages) {
    Reply reply =
        messages.size() == 1
            ? new Reply("One moment. ", List.of("A7", "B2"))
            : new Reply("Done.", List.of());
    List.of(reply.text().split("")).forEach(run::say);
    return reply;
  }

  static String support(DurableRun run, String request) {
    List<String> messages = new ArrayList<>(List.of(request));
    for (int number = 0; number < 10; number++) {
      DurableRun turn = run.scope("turn-" + number);
      Reply reply = turn.step("model", Reply.class, () -> askModel(run, messages));
      if (reply.refunds().isEmpty()) {
        return reply.text();
      }
      List<Pending<String>> tools = new ArrayList<>();
      for (String order : reply.refunds()) {
        String key = "refund-" + tools.size();
        tools.add(turn.startEffect(key, String.class, call -> pay(order, call.idempotencyKey())));
      }
      messages.addAll(turn.all("tools", tools));
    }
    throw new FinalFailure("The model did not finish.");
  }

  static String pay(String order, String idempotencyKey) {
    return "Refunded " + order + " with the key " + idempotencyKey;
  }

  static Worker start(CaxtonClient client) {
    return Worker.builder(client).declareOptions().handle(SUPPORT, SupportAgent::support).start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
