package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A waiting HTTP request takes no work after its client has disconnected. */
@Tag("api")
@Tag("long")
class HttpDisconnectTest {
  private static final String AGENT = "&agent_id=a&epoch=1";

  @RegisterExtension final Clusters clusters = new Clusters();

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void shouldLeaveWorkForOthersAtTheLeaderAndThroughAFollower() throws Exception {
    clusters.closing(http::shutdownNow);
    TestCluster cluster = clusters.of(3).start();
    disconnectAt(cluster.awaitLeader(), "?fleet=direct");
    disconnectAt(cluster.anyFollower(), "?fleet=forwarded");
  }

  private void disconnectAt(TestNode node, String fleet) throws Exception {
    post(node, "agents/register" + fleet, "{'agent_id':'a','lease_millis':300000}");
    post(node, "conversations/open" + fleet + AGENT, "{'conversation_id':'c'}");
    post(node, "tasks/submit" + fleet, "{'tasks':[{'id':'probe','delay_millis':3600000}]}");
    try (Socket receive = waitFor(node, "messages/receive" + fleet);
        Socket claim = waitFor(node, "tasks/claim" + fleet)) {
      await()
          .untilAsserted(
              () ->
                  assertThat(post(node, "tasks/explain" + fleet, "{'task_id':'probe'}"))
                      .contains("\"waiting_claims\": 1"));
      for (Socket socket : List.of(receive, claim)) {
        // To the node this is a close, but the test can still see when the node has reacted.
        socket.shutdownOutput();
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }

    post(node, "tasks/submit" + fleet, "{'tasks':[{'id':'work'}]}");
    post(
        node,
        "messages/send" + fleet + AGENT,
        "{'messages':[{'conversation_id':'c','to_agent':'a','performative':'INFORM'}]}");

    assertThat(post(node, "tasks/claim" + fleet + AGENT, "")).contains("\"work\"");
    assertThat(post(node, "messages/receive" + fleet + AGENT, ""))
        .contains("\"delivery_count\": 1");
  }

  private static Socket waitFor(TestNode node, String call) throws IOException {
    URI address = address(node, call);
    Socket socket = new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout(20_000);
    socket
        .getOutputStream()
        .write(
            ("POST /v1/" + call + AGENT + "&wait_millis=60000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private String post(TestNode node, String call, String json) throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(address(node, call))
                .timeout(Clusters.PATIENCE)
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private static URI address(TestNode node, String call) {
    return URI.create("http://" + node.addresses().admin() + "/v1/" + call);
  }
}
