package io.caxton.jepsen.released;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts go on working: commands, their flags, aliases, arities and defaults. */
@Tag("compatibility")
class ReleasedCommandsTest {
  private static final Baseline RELEASED =
      new Baseline(
          "commands",
          "Keep the name as an alias, and what it takes, and add a new flag beside it.");

  @Test
  void shouldKeepEveryCommandAndFlag() {
    RELEASED.assertKeptBy(
        CommandFacts.of(
            io.caxton.client.cli.Main.commandLine(),
            io.caxton.server.Main.commandLine(),
            io.caxton.jepsen.Main.commandLine()));
  }
}
