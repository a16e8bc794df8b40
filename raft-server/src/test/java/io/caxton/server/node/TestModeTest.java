package io.caxton.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.server.config.Config;
import io.caxton.server.error.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestModeTest {
  @TempDir Path folder;

  private Config config(boolean testMode) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String raft = "127.0.0.1:" + free.getLocalPort();
      String any = "127.0.0.1:0";
      return Config.read(
          Optional.empty(),
          Map.of(),
          Map.of(
              "data-dir",
              folder.toString(),
              "bootstrap",
              "true",
              "peers",
              "n1=" + any + "/" + raft,
              "client-address",
              any,
              "raft-address",
              raft,
              "admin-address",
              any,
              "test-mode",
              Boolean.toString(testMode)));
    }
  }

  private static String advance(NodeServer node) throws Exception {
    return call(node, "v1/cluster/advance-clock", "{\"millis\": 2592000000}");
  }

  private static String call(NodeServer node, String path, String body) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + node.adminAddress() + "/" + path))
              .header("Content-Type", "application/json")
              .method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body))
              .build();
      return http.send(request, BodyHandlers.ofString()).body();
    }
  }

  private static double commands(NodeServer node) throws Exception {
    String metric = "caxton_commands_proposed_total ";
    return call(node, "metrics", "")
        .lines()
        .filter(line -> line.startsWith(metric))
        .mapToDouble(line -> Double.parseDouble(line.substring(metric.length())))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void shouldNotSendACommandToEveryIdleFleetForEachTimer() throws Exception {
    int fleets = 60;
    try (NodeServer node = NodeServer.start(config(true))) {
      for (int i = 1; i <= fleets; i++) {
        String submit =
            """
            {"fleet": "test-%d", "tasks": [{"queue": "q", "delay_millis": %d}]}\
            """
                .formatted(i, i * 3_600_000);
        assertThat(call(node, "v1/tasks/submit", submit)).doesNotContain("reason");
      }
      double before = commands(node);
      assertThat(advance(node)).contains("wall_millis");
      assertThat(commands(node) - before).isBetween(1.0 * fleets, 10.0 * fleets);
    }
  }

  @Test
  void shouldAdvanceTheClockOverHttp() throws Exception {
    long due = Instant.now().plus(Duration.ofDays(30)).toEpochMilli();
    try (NodeServer node = NodeServer.start(config(true))) {
      assertThat(Long.parseLong(advance(node).replaceAll("[^0-9]", "")))
          .isBetween(due, due + 600_000);
    }
  }

  @Test
  void shouldLeaveAnOrdinaryServerAndItsDataAlone() throws Exception {
    try (NodeServer node = NodeServer.start(config(false))) {
      assertThat(advance(node)).contains("TEST_MODE_REQUIRED", "caxton dev --test-mode");
    }
    assertThatThrownBy(() -> NodeServer.start(config(true)))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("needs an empty data-dir");
  }
}
