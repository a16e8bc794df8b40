package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import java.util.List;

/** Streams the tokens of a scripted model to readers. */
public final class StreamingAgent {
  static ByteString handle(TaskContext task) {
    Run run = task.recorded();
    return run.effect(
        "model",
        EffectPolicy.REPEAT.saying(),
        call -> {
          List<String> scriptedTokens = List.of("Once ", "upon ", "a ", "time.\n");
          scriptedTokens.forEach(run::say);
          return ByteString.copyFromUtf8(String.join("", scriptedTokens));
        });
  }

  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("narrator")
        .queues("stories")
        .handler(StreamingAgent::handle)
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
