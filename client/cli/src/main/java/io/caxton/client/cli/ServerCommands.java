package io.caxton.client.cli;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.text.ServerSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What bin/caxton sends to the server's own main class: here for the list of commands. */
abstract class ServerCommands implements Callable<Integer> {
  /** The settings, where the server's classes are there; to read them takes a moment. */
  static void addSettings(CommandLine caxton) {
    Map<String, String> meanings = new LinkedHashMap<>();
    ServiceLoader.load(ServerSettings.class).forEach(all -> meanings.putAll(all.meanings()));
    for (String name : List.of("server", "config", "rescue")) {
      CommandSpec command = caxton.getSubcommands().get(name).getCommandSpec();
      meanings.forEach(
          (setting, meaning) ->
              command.addOption(
                  OptionSpec.builder("--" + setting)
                      .paramLabel("VALUE")
                      .type(String.class)
                      .description(meaning.replace("%", "%%"))
                      .build()));
    }
  }

  @Override
  public Integer call() {
    throw new CommandFailure(
        ExitCode.USAGE,
        "server commands cannot run through the client's main class",
        "Run this command through bin/caxton.");
  }

  @Command(
      name = "server",
      description = "Runs one node of a cluster in the foreground.",
      footer = {"", "For its options, run: caxton server --help"})
  static final class Server extends ServerCommands {}

  @Command(
      name = "config",
      description = "Prints a node's effective settings and the source of each value.",
      footer = {"", "For its options, run: caxton config --help"})
  static final class Config extends ServerCommands {}

  @Command(
      name = "rescue",
      description =
          "Creates a new cluster from one node's data after a majority of the nodes is permanently"
              + " lost.",
      footer = {"", "For its options, run: caxton rescue --help"})
  static final class Rescue extends ServerCommands {}

  @Command(
      name = "inspect",
      description =
          "Reports what the data directories of stopped nodes contain, without changing them.",
      footer = {"", "For its options, run: caxton inspect --help"})
  static final class Inspect extends ServerCommands {}
}
