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
        ExitCode.USAGE, "this is the clients' part of Caxton", "Start it by bin/caxton.");
  }

  @Command(
      name = "server",
      description = "Runs one server of a cluster until it is told to stop.",
      footer = {"", "Its settings: caxton server --help"})
  static final class Server extends ServerCommands {}

  @Command(
      name = "config",
      description = "Prints a server's settings, each with its source.",
      footer = {"", "Its settings: caxton config --help"})
  static final class Config extends ServerCommands {}

  @Command(
      name = "rescue",
      description =
          "Founds a new cluster from one server's data, when most of the others are gone.",
      footer = {"", "Its settings: caxton rescue --help"})
  static final class Rescue extends ServerCommands {}

  @Command(
      name = "inspect",
      description = "Says what the data directories of stopped servers hold; changes nothing.",
      footer = {"", "Its options: caxton inspect --help"})
  static final class Inspect extends ServerCommands {}
}
