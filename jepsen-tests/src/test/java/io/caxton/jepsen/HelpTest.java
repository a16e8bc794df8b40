package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cli.Main;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Of all commands that there are, whichever module they come from. */
@Tag("api")
class HelpTest {
  private static final Pattern NAMED =
      Pattern.compile("(?<![.\\w/])caxton ([a-z][a-z-]*)(?: ([a-z][a-z-]*))?");

  private final CommandLine caxton = Main.commandLine();

  @Test
  void shouldNameOnlyCommandsThatThereAre() {
    check(caxton);
  }

  @Test
  void shouldDescribeEveryCommand() {
    describe(caxton);
  }

  private void describe(CommandLine command) {
    for (CommandLine sub : command.getSubcommands().values()) {
      String name = sub.getCommandSpec().qualifiedName();
      assertThat(sub.getCommandSpec().usageMessage().description()).as(name).isNotEmpty();
      assertThat(sub.getUsageMessage()).as(name).isNotBlank();
      describe(sub);
    }
  }

  private void check(CommandLine command) {
    Matcher named = NAMED.matcher(command.getUsageMessage());
    while (named.find()) {
      CommandLine first = caxton.getSubcommands().get(named.group(1));
      assertThat(first)
          .as("%s, which %s names", named.group(), command.getCommandName())
          .isNotNull();
      if (named.group(2) != null && !first.getSubcommands().isEmpty()) {
        assertThat(first.getSubcommands())
            .as("%s, which %s names", named.group(), command.getCommandName())
            .containsKey(named.group(2));
      }
    }
    command.getSubcommands().values().forEach(this::check);
  }
}
