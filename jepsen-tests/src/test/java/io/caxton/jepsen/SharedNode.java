package io.caxton.jepsen;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.client.CaxtonClient;
import io.caxton.server.EmbeddedNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A server inside this JVM for a class that injects no faults. Each test has its own fleet, and
 * nothing keeps running after the class.
 */
final class SharedNode implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private final List<CaxtonClient> clients = new ArrayList<>();
  private TestFolder folder;
  private EmbeddedNode node;
  private int finishedTests;

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(Clusters.PATIENCE);
    folder = TestFolder.fresh(context.getRequiredTestClass().getSimpleName());
    node = EmbeddedNode.start(folder.path().resolve("n1"), Instant.now());
  }

  private String fleet() {
    return "test-" + finishedTests;
  }

  String address() {
    return node.address();
  }

  /** Returns a new client, which is closed after the test. */
  CaxtonClient client() {
    clients.add(
        CaxtonClient.builder()
            .addresses(node.address())
            .fleet(fleet())
            .callTimeout(Clusters.PATIENCE)
            .build());
    return clients.getLast();
  }

  Cli.Result caxton(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--addresses=" + node.address());
    all.add("--fleet=" + fleet());
    return Cli.run(all);
  }

  JsonObject json(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--json");
    String output = caxton(all.toArray(String[]::new)).succeeded().output();
    return JsonParser.parseString(output).getAsJsonObject();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    finishedTests++;
    context.getExecutionException().ifPresent(failure -> folder.keep());
    clients.forEach(CaxtonClient::close);
    clients.clear();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (node != null) {
      node.close();
    }
    folder.close();
  }
}
