package io.caxton.jepsen.soak;

import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Polls the first pages of lists over HTTP and abandons them, as an open console does. */
final class ConsoleLoad implements AutoCloseable {
  static final String ANSWERED = "console_responses";

  private static final String READ = "\"read\":{\"consistency\":\"STALE\"},\"page\":{\"size\":50}";

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final List<TestNode> nodes;
  private final SoakReport report;

  ConsoleLoad(List<TestNode> nodes, SoakReport report) {
    this.nodes = nodes;
    this.report = report;
  }

  void refresh(Random random) throws InterruptedException {
    TestNode node = nodes.get(random.nextInt(nodes.size()));
    post(node, "tasks/list", READ);
    switch (random.nextInt(3)) {
      case 0 -> post(node, "queues/list", READ);
      case 1 -> post(node, "documents/list", READ + ",\"keys_only\":true");
      default -> post(node, "tasks/list", READ + ",\"filter\":{\"dead_letters_only\":true}");
    }
  }

  private void post(TestNode node, String path, String fields) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node.addresses().admin() + "/v1/" + path))
            .header("Content-Type", "application/json")
            .timeout(Duration.ofMinutes(1))
            .POST(HttpRequest.BodyPublishers.ofString("{" + fields + "}"))
            .build();
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      switch (response.statusCode()) {
        case 200 -> report.count(ANSWERED);
        case 429, 503, 504 -> report.count("console_unavailable");
        default ->
            throw new Violation(
                "%s on %s returned %d: %s"
                    .formatted(path, node.id(), response.statusCode(), response.body()));
      }
    } catch (IOException down) {
      report.count("console_unavailable");
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
