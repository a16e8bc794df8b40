package io.caxton.state.snapshot.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class UnpackedLibraryTest {
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "Reading /proc/self/maps needs Linux")
  void shouldLeaveNoFileIfTheProcessIsKilled() throws IOException {
    assertThat(RunKeys.ORDER).isNotNull();

    assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
        .filteredOn(line -> line.contains("/liblz4-java-"))
        .allMatch(line -> line.endsWith("(deleted)"));
  }
}
