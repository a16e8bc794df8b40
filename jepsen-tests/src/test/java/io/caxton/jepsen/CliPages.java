package io.caxton.jepsen;

import io.caxton.client.cli.GroupedHelp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the command model as the Markdown pages of docs/reference/cli. */
final class CliPages {
  private static final String NOTICE =
      "<!-- Generated from the commands' help by CliReferenceTest. Do not edit. -->\n\n";

  /** Matches a quoted command, an option or variable, or a character that Markdown interprets. */
  private static final Pattern MARKUP =
      Pattern.compile(
          "'(caxton [^']+)'|(?<![\\w-])(--[a-z][a-z0-9-]*|\\$[A-Z][A-Z0-9_]*)|[*<\\[\\\\~$]");

  private static final String PLAIN_JSON = "Print JSON instead of text, for scripts.\n";

  private CliPages() {}

  /** Returns the top-level commands, with the server's in place of the client's placeholders. */
  static List<CommandLine> commands() {
    Map<String, CommandLine> all =
        new LinkedHashMap<>(io.caxton.client.cli.Main.commandLine().getSubcommands());
    io.caxton.server.Main.commandLine().getSubcommands().forEach(all::replace);
    all.remove("help");
    return visible(all.values());
  }

  static Stream<CommandLine> withDescendants(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        visible(command.getSubcommands().values()).stream().flatMap(CliPages::withDescendants));
  }

  static Map<String, String> byFileName() {
    // Picocli sorts options by the default locale. The commands themselves run with the root
    // locale.
    Locale locale = Locale.getDefault();
    Locale.setDefault(Locale.ROOT);
    try {
      return render();
    } finally {
      Locale.setDefault(locale);
    }
  }

  private static Map<String, String> render() {
    List<CommandLine> commands = commands();
    Map<String, String> pages = new LinkedHashMap<>();
    List<String> settings = settingRows();
    pages.put("README.md", index(commands));
    for (CommandLine command : commands) {
      pages.put(command.getCommandName() + ".md", page(command, settings));
    }
    pages.replaceAll((name, page) -> NOTICE + page.strip() + "\n");
    return pages;
  }

  /** The settings page describes the options that are server settings. */
  private static List<String> settingRows() {
    Map<String, CommandLine> commands = io.caxton.server.Main.commandLine().getSubcommands();
    List<String> ofConfig = ownOptions(commands.get("config")).map(CliPages::row).toList();
    return ownOptions(commands.get("server"))
        .filter(option -> !option.longestName().equals("--config"))
        .map(CliPages::row)
        .filter(ofConfig::contains)
        .toList();
  }

  private static String page(CommandLine command, List<String> settings) {
    Set<String> seen = new HashSet<>();
    Map<String, String> shared = new TreeMap<>();
    for (OptionSpec option : withDescendants(command).flatMap(CliPages::ownOptions).toList()) {
      if (!settings.contains(row(option)) && !seen.add(row(option))) {
        shared.putIfAbsent(option.longestName(), row(option));
      }
    }
    String sections =
        withDescendants(command)
            .map(one -> (one.equals(command) ? "# " : "## ") + section(one, shared, settings))
            .collect(Collectors.joining());
    return shared.isEmpty()
        ? sections
        : sections + "## Shared options\n\n" + String.join("", shared.values());
  }

  private static Stream<OptionSpec> ownOptions(CommandLine command) {
    List<OptionSpec> connection = GroupedHelp.connectionOptions(command.getCommandSpec());
    return command.getCommandSpec().options().stream()
        .filter(option -> !option.usageHelp() && !option.versionHelp() && !option.hidden())
        .filter(option -> !connection.contains(option) && !row(option).contains(PLAIN_JSON))
        .sorted(Comparator.comparing(OptionSpec::longestName));
  }

  private static List<CommandLine> visible(Collection<CommandLine> commands) {
    return commands.stream()
        .distinct()
        .filter(command -> !command.getCommandSpec().usageMessage().hidden())
        .toList();
  }

  private static String index(List<CommandLine> commands) {
    List<OptionSpec> connection =
        commands.stream()
            .flatMap(CliPages::withDescendants)
            .map(command -> GroupedHelp.connectionOptions(command.getCommandSpec()))
            .filter(options -> !options.isEmpty())
            .findFirst()
            .orElseThrow();
    return """
    # Command-line reference

    These pages contain the same text as `caxton COMMAND --help`. Commands also accept `-h` for help and `-V` or
    `--version` for the version, and `--json` prints JSON where the synopsis lists it. Options that several commands share are described
    at the end of their page. See the [command-line conventions](../cli-conventions.md) for value formats and JSON
    output, and the [exit codes](../exit-codes.md) for scripting.

    %s## Connection options

    Commands whose synopsis includes `[CONNECTION_OPTIONS]` connect to a running cluster and accept these options.

    %s\
    """
        .formatted(
            list(commands.stream().map(CliPages::summary)),
            list(connection.stream().map(CliPages::row)));
  }

  private static String section(
      CommandLine command, Map<String, String> shared, List<String> settings) {
    CommandSpec spec = command.getCommandSpec();
    spec.usageMessage().autoWidth(false).width(100);
    Help help = command.getHelpFactory().create(spec, Help.defaultColorScheme(Help.Ansi.OFF));
    List<String> rows =
        Stream.concat(spec.positionalParameters().stream(), ownOptions(command))
            .filter(argument -> !argument.hidden())
            .map(CliPages::row)
            .toList();
    List<String> links = new ArrayList<>();
    for (CommandLine one : visible(command.getSubcommands().values())) {
      links.add(
          "[%s](#%s)".formatted(one.getCommandName(), one.getCommandSpec().qualifiedName("-")));
    }
    if (rows.stream().anyMatch(shared::containsValue)) {
      links.add("[shared options](#shared-options)");
    }
    if (rows.stream().anyMatch(settings::contains)) {
      links.add("[server settings](../settings.md)");
    }
    return spec.qualifiedName()
        + "\n\n"
        + paragraphs(spec.usageMessage().description())
        + code(help.synopsis(0).replaceAll("\\s+\\[-[hV]+]", ""))
        + list(rows.stream().filter(row -> !shared.containsValue(row) && !settings.contains(row)))
        + (links.isEmpty() ? "" : "See " + String.join(", ", links) + ".\n\n")
        + paragraphs(spec.usageMessage().footer());
  }

  private static String list(Stream<String> rows) {
    String body = rows.collect(Collectors.joining());
    return body.isEmpty() ? "" : body + "\n";
  }

  private static String summary(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    return item(
        "[%s](%s.md)".formatted(spec.qualifiedName(), spec.name()),
        spec.usageMessage().description()[0]);
  }

  private static String row(ArgSpec argument) {
    String name = argument.paramLabel() + (argument.splitRegex().isEmpty() ? "" : ",...");
    if (argument instanceof OptionSpec option) {
      String value = option.arity().min() == 0 ? "[=" + name + "]" : "=" + name;
      name = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : value);
    }
    return item("`" + name + "`", argument.description());
  }

  private static String item(String name, String... description) {
    return "- " + name + ": " + prose(String.join(" ", lines(description))) + "\n";
  }

  /** Help indents examples and aligned lists, so those lines become code blocks. */
  private static String paragraphs(String[] help) {
    StringBuilder text = new StringBuilder();
    List<String> indented = new ArrayList<>();
    for (String line : lines(help)) {
      if (line.startsWith("  ")) {
        indented.add(line.substring(2));
      } else if (!line.isEmpty()) {
        text.append(code(String.join("\n", indented))).append(prose(line)).append("\n\n");
        indented.clear();
      }
    }
    return text + code(String.join("\n", indented));
  }

  /** Picocli treats help text as a format string. */
  private static List<String> lines(String[] help) {
    return String.format(Locale.ROOT, String.join("\n", help)).lines().toList();
  }

  private static String code(String text) {
    return text.isEmpty()
        ? ""
        : "```text\n" + String.join("\n", text.lines().toList()) + "\n```\n\n";
  }

  private static String prose(String text) {
    return MARKUP
        .matcher(text)
        .replaceAll(
            match -> {
              String code = match.group(1) != null ? match.group(1) : match.group(2);
              return Matcher.quoteReplacement(
                  code == null ? "\\" + match.group() : "`" + code + "`");
            });
  }
}
