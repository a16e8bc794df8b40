package io.caxton.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.config.HostPort;
import io.caxton.server.node.tls.SelfSigned;
import io.caxton.tls.LiveCredentials;
import io.caxton.tls.PemFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminPortTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path folder;

  private Config config(Map<String, String> more) {
    String anyPort = "127.0.0.1:0";
    Map<String, String> settings = new HashMap<>();
    settings.put("data-dir", folder.resolve("data").toString());
    settings.put("bootstrap", "true");
    settings.put("peers", "n1=" + anyPort + "/" + anyPort);
    settings.put("client-address", anyPort);
    settings.put("raft-address", anyPort);
    settings.put("disk-free-bytes-min", "0");
    settings.putAll(more);
    return Config.read(Optional.empty(), Map.of(), settings);
  }

  private NodeServer start(Map<String, String> more) {
    NodeServer node =
        new NodeServer(config(more), new Surroundings(System::currentTimeMillis, true));
    node.start();
    return node;
  }

  private static int status(HttpClient http, String address, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  private HttpClient client(Optional<Path> certificate) throws Exception {
    PemFiles files =
        new PemFiles(
            Optional.of(folder.resolve("node.pem")),
            certificate,
            certificate.map(own -> folder.resolve("node.key")));
    LiveCredentials own = new LiveCredentials(files, (now, next) -> Optional.empty());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        certificate.isPresent() ? new KeyManager[] {own.keyManager()} : null,
        new TrustManager[] {own.trustManager()},
        null);
    return HttpClient.newBuilder().sslContext(context).build();
  }

  @Test
  void shouldWantACertificateOrTheTokenOverTls() throws Exception {
    // given
    SelfSigned pair =
        SelfSigned.make(folder, "-dname", "CN=node", "-ext", "san=ip:127.0.0.1,dns:localhost");
    String certificate =
        Files.writeString(folder.resolve("node.pem"), pair.certificate()).toString();
    String key = Files.writeString(folder.resolve("node.key"), pair.key()).toString();
    String token = Files.writeString(folder.resolve("token"), TOKEN + "\n").toString();

    try (NodeServer node =
            start(
                Map.of(
                    "tls-certificate",
                    certificate,
                    "tls-key",
                    key,
                    "tls-ca",
                    certificate,
                    "admin-tls",
                    "true",
                    "admin-token-file",
                    token));
        HttpClient known = client(Optional.of(folder.resolve("node.pem")));
        HttpClient unknown = client(Optional.empty())) {
      assertThat(status(unknown, "https://" + node.adminAddress() + "/health/live")).isEqualTo(200);
      Awaitility.await()
          .until(() -> status(unknown, "https://" + node.adminAddress() + "/health/ready") == 200);
      for (String path : new String[] {"/v1/cluster/get-node", "/", "/metrics"}) {
        String address = "https://" + node.adminAddress() + path;

        // then
        assertThat(status(known, address)).as(path).isEqualTo(200);
        assertThat(status(unknown, address)).as(path).isEqualTo(401);
        assertThat(status(unknown, address, "Authorization", "Bearer " + TOKEN)).isEqualTo(200);
        assertThat(status(unknown, address, "Authorization", "Bearer " + TOKEN + "x"))
            .isEqualTo(401);
      }
    }
  }

  /** Returns the status line and headers of the response to a request with a foreign Host. */
  private static String head(NodeServer node, String path, String headers) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", HostPort.parse(node.adminAddress()).port())) {
      socket
          .getOutputStream()
          .write(
              ("GET " + path + " HTTP/1.0\r\nHost: upstream\r\n" + headers + "\r\n\r\n")
                  .getBytes(StandardCharsets.UTF_8));
      return new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
          .lines()
          .takeWhile(line -> !line.isEmpty())
          .collect(Collectors.joining("\n"));
    }
  }

  @Test
  void shouldAnswerProbesFromAnyHostAndBeLiveBeforeItIsReady() throws IOException {
    try (NodeServer node =
        new NodeServer(config(Map.of()), new Surroundings(System::currentTimeMillis, true))) {
      assertThat(head(node, "/health/live", "")).contains("200 OK");
      assertThat(head(node, "/health/ready", "")).contains(" 503 ");
      node.start();
      Awaitility.await().until(() -> head(node, "/health/ready", "").contains("200 OK"));
      assertThat(head(node, "/v1/cluster/get-node", "")).contains(" 403 ");
    }
  }

  @Test
  void shouldServeThePublicOriginOfAProxy() throws IOException {
    String token = Files.writeString(folder.resolve("token"), TOKEN).toString();
    String from = "Authorization: Bearer " + TOKEN + "\r\nOrigin: ";
    try (NodeServer node =
        start(
            Map.of(
                "admin-token-file",
                token,
                "admin-public-origins",
                "https://Caxton.example:443/"))) {
      assertThat(head(node, "/v1/watch", from + "https://caxton.example"))
          .contains("200 OK")
          .containsIgnoringCase("X-Accel-Buffering: no");
      assertThat(head(node, "/v1/watch", from + "https://other.example")).contains(" 403 ");
      assertThat(head(node, "/v1/watch", "")).contains(" 401 ");
      assertThat(head(node, "/metrics", "")).contains(" 401 ");
    }
    assertThatThrownBy(() -> config(Map.of("admin-public-origins", "caxton.example/console")))
        .hasMessageContaining("a scheme, a host");
  }

  @Test
  void shouldRefuseATokenThatCanBeGuessed() throws IOException {
    String token = Files.writeString(folder.resolve("token"), "secret").toString();
    assertThatThrownBy(() -> start(Map.of("admin-token-file", token)).close())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("16 characters")
        .hasMessageNotContaining("secret");
  }
}
