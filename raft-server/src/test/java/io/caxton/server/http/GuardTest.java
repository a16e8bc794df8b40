package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.caxton.server.access.AccessPolicy;
import io.caxton.server.tls.Callers;
import io.caxton.state.access.AccessView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GuardTest {
  private static HttpResponse<String> ask(Access access, String... headers)
      throws IOException, InterruptedException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    HttpHandler ok = exchange -> Answer.json(exchange, 200, "{}");
    AccessPolicy off =
        new AccessPolicy(
            () -> AccessView.EMPTY,
            () -> false,
            Optional::empty,
            Callers.ALL_ALIKE,
            Optional.empty(),
            () -> 0);
    server.createContext("/", new Guard(access, off, ok, ok));
    server.start();
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
      HttpRequest.Builder request = HttpRequest.newBuilder(address);
      if (headers.length > 0) {
        request.headers(headers);
      }
      return http.send(request.build(), BodyHandlers.ofString());
    } finally {
      server.stop(0);
    }
  }

  @Test
  void shouldServeAProxyOnAnotherMachineOnlyWithATokenOrOnATrustedNetwork() throws Exception {
    PublicOrigins origins = new PublicOrigins(List.of("https://caxton.example"));
    Optional<String> none = Optional.empty();
    assertThat(ask(new Access(false, false, false, none, origins, false)).statusCode())
        .isEqualTo(403);
    assertThat(ask(new Access(false, true, false, none, origins, true)).statusCode())
        .isEqualTo(403);
    assertThat(ask(new Access(false, false, false, none, origins, true)).statusCode())
        .isEqualTo(200);
    assertThat(
            ask(new Access(false, true, false, Optional.of("0123456789abcdef"), origins, true))
                .statusCode())
        .isEqualTo(401);
  }

  @Test
  void shouldServeNothingToOtherMachinesWithoutTls() throws Exception {
    HttpResponse<String> refused = ask(new Access(false, false, false, Optional.empty()));
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(refused.body()).contains("admin-tls");
  }

  @Test
  void shouldWantTheTokenOnThisMachineTooIfThereIsOne() throws Exception {
    Access access = new Access(true, true, false, Optional.of("0123456789abcdef"));
    assertThat(access.toString()).doesNotContain("0123456789abcdef");
    assertThat(ask(access).statusCode()).isEqualTo(401);
    assertThat(ask(access).headers().firstValue("WWW-Authenticate")).isPresent();
    assertThat(ask(access, "Authorization", "bearer 0123456789abcdef").statusCode()).isEqualTo(200);
    // A browser's way: any name, and the token as the password.
    assertThat(ask(access, "Authorization", "Basic YTowMTIzNDU2Nzg5YWJjZGVm").statusCode())
        .isEqualTo(200);
    assertThat(ask(access, "Authorization", "Basic ???").statusCode()).isEqualTo(401);
  }
}
