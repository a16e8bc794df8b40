package io.caxton.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.node.tls.SelfSigned;
import io.caxton.tls.LiveCredentials;
import io.caxton.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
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

  @Test
  void shouldRefuseATokenThatCanBeGuessed() throws IOException {
    String token = Files.writeString(folder.resolve("token"), "secret").toString();
    assertThatThrownBy(() -> start(Map.of("admin-token-file", token)).close())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("16 characters")
        .hasMessageNotContaining("secret");
  }
}
