package io.caxton.client.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ExitCodeTest {
  @Test
  void shouldBeInTheReference() throws IOException, IllegalAccessException {
    String page =
        Files.readString(
            Path.of(System.getProperty("caxton.home"), "docs/reference/exit-codes.md"));

    for (Field code : ExitCode.class.getFields()) {
      assertThat(page).as(code.getName()).contains("\n| " + code.getInt(null) + " | ");
    }
  }
}
