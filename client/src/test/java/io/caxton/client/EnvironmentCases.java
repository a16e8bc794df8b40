package io.caxton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import io.caxton.client.node.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs environment-cases.json, which the CLI and all SDKs share, without connecting. In that file,
 * "given" has the explicit values under their CLI names, and "@" is the file's folder.
 */
public final class EnvironmentCases {
  public record Case(
      String name,
      Map<String, String> env,
      Map<String, String> given,
      Map<String, String> expect) {}

  public interface Subject {
    ClientBuilder configure(Case example) throws IOException;
  }

  private EnvironmentCases() {}

  public static Stream<DynamicTest> run(Path folder, Subject subject) throws IOException {
    String json =
        Files.readString(folder.resolve("environment-cases.json")).replace("@", folder.toString());
    return DynamicTest.stream(
        Stream.of(new Gson().fromJson(json, Case[].class)),
        Case::name,
        example -> {
          if (example.expect().containsKey("error")) {
            assertThatThrownBy(() -> subject.configure(example).config())
                .hasMessageContaining(example.expect().get("error"))
                .hasMessageNotContaining("ssssssss");
          } else {
            assertThat(describe(subject.configure(example).config()))
                .containsAllEntriesOf(example.expect());
          }
        });
  }

  private static Map<String, String> describe(ClientConfig config) {
    String tls =
        config
            .tls()
            .map(
                files ->
                    Stream.of(files.authorities(), files.certificate(), files.key())
                        .map(file -> file.map(Path::toString).orElse(""))
                        .collect(Collectors.joining(",")))
            .orElse("off");
    return Map.of(
        "addresses",
        String.join(",", config.addresses()),
        "fleet",
        config.fleet(),
        "token",
        config.token().map(token -> token.source().secret()).orElse(""),
        "tls",
        tls);
  }
}
