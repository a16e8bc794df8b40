package io.caxton.server.command;

import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.config.PlainFlags;
import io.caxton.server.config.Setting;
import io.caxton.server.config.Settings;
import io.caxton.server.node.monitoring.Version;
import io.caxton.text.LiteralArguments;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The server's own commands: {@code server}, {@code config}, {@code rescue}, {@code inspect}. */
public final class Subcommands {
  public static final int EXIT_CONFIG = 2;
  private static final String FILE_OPTION = "--" + PlainFlags.FILE;
  private static final String JSON_OPTION = "--json";

  private Subcommands() {}

  public static CommandLine line() {
    CommandSpec root = CommandSpec.create().name("caxton");
    root.addSubcommand(
        "server",
        settings("server", "Run one node of a cluster in the foreground until it is stopped."));
    root.addSubcommand(
        "config",
        settings("config", "Print the effective server settings and the source of each value.")
            .addOption(
                OptionSpec.builder(JSON_OPTION)
                    .description("Print the settings as one JSON object.")
                    .build()));
    root.addSubcommand("rescue", rescue());
    root.addSubcommand(
        "inspect",
        CommandSpec.forAnnotatedObject(new InspectCommand()).version("caxton " + Version.text()));
    root.addSubcommand("seed", new CommandLine(new SeedCommand()));

    CommandLine line = LiteralArguments.configure(new CommandLine(root));
    // These commands take no user text, and a service may keep its options in an @file.
    line.setExpandAtFiles(true);
    line.setExecutionStrategy(Subcommands::run);
    line.setParameterExceptionHandler(Subcommands::refuse);
    return line;
  }

  private static CommandSpec rescue() {
    return settings(
            "rescue",
            "Create a new cluster from the data of one stopped node after a majority of "
                + "its cluster is permanently lost. Pass the same options as for that node's "
                + "'caxton server'.")
        .addOption(
            OptionSpec.builder(RescueCommand.YES_OPTION)
                .description(
                    "Perform the rescue. Without this option, the command only reports what would"
                        + " be lost.")
                .build())
        .addOption(
            OptionSpec.builder(RescueCommand.COPY_OPTION)
                .description(
                    "Treat the data directory as a copy, and create a separate cluster from it "
                        + "even if the original cluster is still running.")
                .build());
  }

  private static CommandSpec settings(String name, String description) {
    CommandSpec spec = CommandSpec.create().name(name).mixinStandardHelpOptions(true);
    spec.version("caxton " + Version.text());
    spec.usageMessage().description(description).sortOptions(false).width(100);
    spec.addOption(
        OptionSpec.builder(FILE_OPTION)
            .paramLabel("FILE")
            .type(Path.class)
            .description(
                "Read settings from a file of 'name = value' lines, where each name is a "
                    + "setting's option without the leading dashes.",
                "Settings are also read from environment variables, such as CAXTON_NODE_ID "
                    + "for --node-id. Options override the environment, which overrides the file.")
            .build());
    for (Setting<?> setting : Settings.all()) {
      boolean flag = setting.defaultText().equals("false");
      spec.addOption(
          OptionSpec.builder("--" + setting.name())
              .paramLabel("VALUE")
              .type(String.class)
              .arity(flag ? "0..1" : "1")
              .fallbackValue(flag ? "true" : "")
              .description(setting.meaning(), "Default: " + shown(setting.defaultText()))
              .build());
    }
    return spec;
  }

  private static String shown(String defaultText) {
    return (defaultText.isEmpty() ? "none" : defaultText).replace("%", "%%");
  }

  private static int refuse(ParameterException wrong, String[] args) {
    PrintWriter err = wrong.getCommandLine().getErr();
    err.println("caxton: " + wrong.getMessage());
    UnmatchedArgumentException.printSuggestions(wrong, err);
    err.println("  See: " + wrong.getCommandLine().getCommandSpec().qualifiedName() + " --help");
    return EXIT_CONFIG;
  }

  private static int run(ParseResult result) {
    Integer help = CommandLine.executeHelpRequest(result);
    if (help != null) {
      return help;
    }
    if (!result.hasSubcommand()) {
      result.commandSpec().commandLine().usage(System.err);
      return EXIT_CONFIG;
    }
    ParseResult command = result.subcommand();
    if (command.commandSpec().userObject() instanceof Callable<?>) {
      return new CommandLine.RunLast().execute(result);
    }
    try {
      Config config = config(command);
      if (command.commandSpec().name().equals("rescue")) {
        return new RescueCommand(config, System.out)
            .run(
                command.hasMatchedOption(RescueCommand.YES_OPTION),
                command.hasMatchedOption(RescueCommand.COPY_OPTION));
      }
      return command.commandSpec().name().equals("config")
          ? ConfigPrinter.print(config, command.hasMatchedOption(JSON_OPTION), System.out)
          : ServerProcess.run(config);
    } catch (ConfigException e) {
      System.err.println("caxton: " + e.getMessage());
      return EXIT_CONFIG;
    }
  }

  private static Config config(ParseResult command) {
    Map<String, String> flags = new LinkedHashMap<>();
    for (Setting<?> setting : Settings.all()) {
      String option = "--" + setting.name();
      if (command.hasMatchedOption(option)) {
        flags.put(setting.name(), command.matchedOptionValue(option, ""));
      }
    }
    Optional<Path> file = Optional.ofNullable(command.matchedOptionValue(FILE_OPTION, (Path) null));
    return Config.read(file, System.getenv(), flags);
  }
}
