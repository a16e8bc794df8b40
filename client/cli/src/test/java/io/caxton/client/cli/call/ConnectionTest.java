package io.caxton.client.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.EnvironmentCases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class ConnectionTest {
  private static final Map<String, String> ELSEWHERE = Map.of("CAXTON_ADDRESSES", "h:1");

  @Test
  void shouldPreferWhatIsTypedToTheEnvironment() {
    assertThat(parsed(ELSEWHERE).remote()).isTrue();
    assertThat(parsed(ELSEWHERE, "--dir", "test").remote()).as("the cluster in test").isFalse();
    assertThat(parsed(ELSEWHERE, "--dir", "test", "--addresses", "h:2").remote()).isTrue();
    assertThat(parsed(Map.of()).remote()).isFalse();
    assertThat(parsed(Map.of()).dir()).hasToString(".caxton");
    assertThat(parsed(Map.of("CAXTON_ADDRESSES", " ")).remote()).isFalse();
  }

  @TestFactory
  Stream<DynamicTest> shouldAgreeWithTheSdks() throws IOException {
    return EnvironmentCases.run(
        Path.of("../src/test/resources"),
        example -> {
          Stream<String> options = example.given().entrySet().stream().map(option -> "--" + option);
          return parsed(example.env(), options.toArray(String[]::new)).builder();
        });
  }

  private static Connection parsed(Map<String, String> environment, String... arguments) {
    Any command = new Any(new Connection(environment));
    new CommandLine(command).parseArgs(arguments);
    return command.connection;
  }

  @Command
  private static final class Any {
    @Mixin private final Connection connection;

    Any(Connection connection) {
      this.connection = connection;
    }
  }
}
