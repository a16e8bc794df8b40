package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.time.Duration;

/** Asks a person before each release. */
public final class ReleaseAgent {
  static final Workflow<String, String> DEPLOY = Workflow.of("deploy", String.class, String.class);

  static String deploy(DurableRun run, String build) {
    Ask ask = Ask.of("Deploy?").to("on-call").permits(build).within(Duration.ofDays(3), "no");
    return run.approve("approval", ask) ? "approved" : "rejected";
  }

  static Worker start(CaxtonClient client) {
    return Worker.builder(client).declareOptions().handle(DEPLOY, ReleaseAgent::deploy).start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
