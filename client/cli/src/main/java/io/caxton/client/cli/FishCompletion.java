package io.caxton.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands and options of a program for the fish shell, which picocli has no generator for. */
final class FishCompletion {
  /** Says whether the words before the cursor lead to this command, such as "task submit". */
  private static final String AT =
      """
      function __NAME_at
          set -l path ''
          for word in (commandline -opc)[2..-1]
              set -l next (string trim -- "$path $word")
              contains -- "$next" $__NAME_commands; and set path "$next"
          end
          test "$path" = "$argv[1]"
      end
      complete -c NAME -f
      """;

  private final String name;
  private final List<String> commands = new ArrayList<>();
  private final StringBuilder lines = new StringBuilder();

  private FishCompletion(String name) {
    this.name = name;
  }

  static String of(CommandLine program) {
    FishCompletion completion = new FishCompletion(program.getCommandName());
    completion.add("", program);
    String known =
        String.join(" ", completion.commands.stream().map(FishCompletion::quoted).toList());
    return "set -g __"
        + completion.name
        + "_commands "
        + known
        + "\n"
        + AT.replace("NAME", completion.name)
        + completion.lines;
  }

  private void add(String path, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    for (OptionSpec option : spec.options()) {
      if (!option.hidden()) {
        option(path, option);
      }
    }
    if (takesFile(spec)) {
      line(path, "-F");
    }
    for (Map.Entry<String, CommandLine> sub : command.getSubcommands().entrySet()) {
      CommandSpec subSpec = sub.getValue().getCommandSpec();
      if (!subSpec.usageMessage().hidden()) {
        String subPath = (path + " " + sub.getKey()).strip();
        commands.add(subPath);
        line(path, "-a " + quoted(sub.getKey()) + about(subSpec.usageMessage().description()));
        add(subPath, sub.getValue());
      }
    }
  }

  private void option(String path, OptionSpec option) {
    StringBuilder line = new StringBuilder();
    for (String typed : option.names()) {
      line.append(typed.startsWith("--") ? "-l " + typed.substring(2) : "-s " + typed.substring(1));
      line.append(' ');
    }
    if (option.arity().max() > 0) {
      line.append(isFile(option.paramLabel()) ? "-r -F" : "-x");
      if (option.completionCandidates() != null) {
        List<String> values = new ArrayList<>();
        option.completionCandidates().forEach(values::add);
        line.append(" -a ").append(quoted(String.join(" ", values)));
      }
    }
    line(path, line.toString().strip() + about(option.description()));
  }

  private void line(String path, String what) {
    lines.append("complete -c ").append(name);
    lines.append(" -n ").append(quoted("__" + name + "_at " + quoted(path)));
    lines.append(' ').append(what).append('\n');
  }

  private static boolean takesFile(CommandSpec spec) {
    return spec.positionalParameters().stream().anyMatch(p -> isFile(p.paramLabel()));
  }

  private static boolean isFile(String label) {
    return label.contains("FILE") || label.contains("DIR");
  }

  /** The first sentence, or the beginning of it. */
  private static String about(String[] description) {
    if (description.length == 0) {
      return "";
    }
    String text =
        description[0].replaceAll("%%|%n|\\$\\{[^}]*}", "").replaceAll("[.:;] .*|\\.$", "");
    return " -d " + quoted(text.strip());
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
