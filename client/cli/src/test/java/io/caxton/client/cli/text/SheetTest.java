package io.caxton.client.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SheetTest {
  @Test
  void shouldShowWhatSomebodyWroteAlsoIfItIsZero() {
    Sheet sheet = new Sheet().line("payload", "0").line("result", "").line("attempts", 0L);

    assertThat(sheet).hasToString("payload  0\n");
  }
}
