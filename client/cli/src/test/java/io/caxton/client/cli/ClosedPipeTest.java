package io.caxton.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
class ClosedPipeTest {
  @Test
  void shouldEndQuietlyWhenNobodyReadsItsOutput() throws Exception {
    // The shell holds the command back until its output is closed.
    Process command =
        new ProcessBuilder(
                "sh",
                "-c",
                "read line; exec \"$@\"",
                "sh",
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "--help")
            .start();
    command.getInputStream().close();
    command.getOutputStream().close();

    assertThat(command.waitFor()).as("as after SIGPIPE").isEqualTo(141);
    assertThat(new String(command.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEmpty();
  }
}
