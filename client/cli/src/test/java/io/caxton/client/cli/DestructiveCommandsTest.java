package io.caxton.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class DestructiveCommandsTest {
  private static final Pattern DESTRUCTIVE =
      Pattern.compile(
          "(?i)--yes|\\b(delete|purge|prune|remove|clear|cancel|drop|discard|trim|revoke|erase|reset|close|deregister|terminate)s?\\b");

  /** These act on the whole cluster, whatever the fleet. */
  private static final Pattern WITHOUT_FLEET =
      Pattern.compile("(access|backup|cluster|drill|store|token) .*|identity (delete|update)");

  /** These only change settings. */
  private static final Set<String> HARMLESS = Set.of("budget put", "queue update");

  @Test
  void shouldMarkEveryCommandThatDestroysSomethingInAFleet() {
    List<CommandSpec> destructive =
        all(Main.commandLineFor())
            .filter(command -> command.userObject() instanceof ClientCommand)
            .filter(command -> DESTRUCTIVE.matcher(summary(command)).find())
            .filter(
                command ->
                    !WITHOUT_FLEET.matcher(name(command)).matches()
                        && !HARMLESS.contains(name(command)))
            .toList();

    assertThat(destructive).map(DestructiveCommandsTest::name).contains("task bulk purge");
    assertThat(destructive)
        .filteredOn(
            command -> !command.userObject().getClass().isAnnotationPresent(Destructive.class))
        .map(DestructiveCommandsTest::name)
        .as("commands that need @Destructive")
        .isEmpty();
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("caxton ".length());
  }

  private static String summary(CommandSpec command) {
    return command.name()
        + " "
        + command.usageMessage().description()[0]
        + command.optionsMap().keySet();
  }

  private static Stream<CommandSpec> all(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec()),
        command.getSubcommands().values().stream().flatMap(DestructiveCommandsTest::all));
  }
}
