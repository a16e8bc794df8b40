package io.caxton.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ClosedPipeTest {
  @Test
  void shouldEndQuietlyWhenNobodyReadsItsOutput() throws Exception {
    Process command =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "--help")
            .start();
    command.getInputStream().close();

    assertThat(command.waitFor()).as("as after SIGPIPE").isEqualTo(141);
    assertThat(new String(command.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEmpty();
  }
}
