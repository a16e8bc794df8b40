package io.caxton.client.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenSourceTest {
  private static final String SECRET = "caxton_" + "s".repeat(43);

  @TempDir private Path folder;

  @Test
  void shouldFollowAFileAndKeepTheTokenWhileItIsReplaced() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "\uFEFFfirst\r\n");
    TokenSource source =
        new ClientEnvironment(Map.of("CAXTON_TOKEN", "", "CAXTON_TOKEN_FILE", file.toString()))
            .token()
            .orElseThrow();
    TokenCredentials credentials = new TokenCredentials(source, false);

    Files.writeString(file, "");
    assertThat(credentials.retryIfReplaced("first")).isEmpty();
    Files.delete(file);
    assertThat(credentials.retryIfReplaced("first")).isEmpty();
    Files.writeString(file, "second");
    assertThat(credentials.retryIfReplaced("first")).isPresent();
    assertThat(source.secret()).isEqualTo("second");
  }

  @Test
  void shouldRejectMistakesWithoutQuotingTheToken() {
    for (Map<String, String> environment :
        List.of(
            Map.of("CAXTON_TOKEN", "Bearer " + SECRET),
            Map.of("CAXTON_TOKEN_FILE", folder.resolve(SECRET).toString()),
            Map.of("CAXTON_TOKEN", SECRET, "CAXTON_TOKEN_FILE", "token"))) {
      assertThatThrownBy(() -> new ClientEnvironment(environment).token())
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageNotContaining(SECRET)
          .hasNoCause();
    }
  }

  @Test
  void shouldSendPlaintextOnlyToLoopback() {
    TokenCredentials plain = new TokenCredentials(TokenSource.of(SECRET), false);

    assertThat(List.of("localhost:1", "127.0.0.2:1", "[::1]:1"))
        .allMatch(address -> plain.objection(address).isEmpty());
    assertThat(List.of("node.invalid:1", "127.0.0.1.invalid:1", "localhost.invalid:1"))
        .allMatch(address -> plain.objection(address).isPresent());
    assertThat(new TokenCredentials(plain.source(), true).objection("node.invalid:1")).isEmpty();
    assertThat(plain.toString()).doesNotContain(SECRET);
  }
}
