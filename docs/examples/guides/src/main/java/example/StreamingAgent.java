package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.OutputListener;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.util.List;

/** Streams the tokens of a scripted model. */
public final class StreamingAgent {
  static final Workflow<Void, Void> STORY = Workflow.of("story", Void.class, Void.class);

  static Void story(DurableRun run, Void nothing) {
    run.step("model", () -> List.of("Once ", "upon ", "a time").forEach(run::say));
    return null;
  }

  static String read(RunHandle<?> handle) {
    StringBuilder text = new StringBuilder();
    OutputListener listener =
        new OutputListener() {
          @Override
          public void onText(String more) {
            text.append(more);
          }

          @Override
          public void onRewind(String retained) {
            text.replace(0, text.length(), retained);
          }
        };
    handle.follow(listener).join();
    return text.toString();
  }

  static Worker start(CaxtonClient client) {
    return Worker.builder(client).declareOptions().handle(STORY, StreamingAgent::story).start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
