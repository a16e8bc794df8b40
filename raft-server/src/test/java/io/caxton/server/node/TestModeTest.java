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
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(
                  URI.create("http://" + node.adminAddress() + "/v1/cluster/advance-clock"))
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString("{\"millis\": 2592000000}"))
              .build();
      return http.send(request, BodyHandlers.ofString()).body();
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
