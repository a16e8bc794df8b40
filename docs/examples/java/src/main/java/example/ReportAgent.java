package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import java.util.function.Consumer;

/** Writes a report for each task in the queue "reports". */
public final class ReportAgent {
  private ReportAgent() {}

  static Agent start(CaxtonClient client, Consumer<String> reports) {
    return Agent.builder(client)
        .id("reporter")
        .queues("reports")
        .handler(
            task -> {
              reports.accept("report " + task.taskId());
              return ByteString.copyFromUtf8("written");
            })
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client, System.out::println).awaitStopped();
    }
  }
}
