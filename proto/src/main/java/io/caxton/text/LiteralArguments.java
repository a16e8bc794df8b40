package io.caxton.text;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Makes picocli take values as typed. By default it replaces {@code @name} with the contents of a
 * file, reads {@code -high} as {@code -h}, and rejects {@code --payload=--json}.
 */
public final class LiteralArguments {
  /** Replaces the delimiter so that "--" can be a value. No real argument contains a NUL. */
  private static final String END_OF_OPTIONS = "--\0";

  private LiteralArguments() {}

  /** Call this after all subcommands have been added. */
  public static CommandLine configure(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    spec.parser().expandAtFiles(false).posixClusteredShortOptionsAllowed(false);
    if (command.getSubcommands().isEmpty()) {
      spec.parser()
          .allowOptionsAsOptionParameters(true)
          .allowSubcommandsAsOptionParameters(true)
          .endOfOptionsDelimiter(END_OF_OPTIONS);
      spec.preprocessor(
          (stack, parsed, argument, info) -> {
            prepare(stack.reversed(), parsed);
            return false;
          });
    }
    command.getSubcommands().values().forEach(LiteralArguments::configure);
    return command;
  }

  /** The parser accepts any value, so an option without one must not swallow the next option. */
  private static void prepare(List<String> words, CommandSpec command) {
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (word.equals("--")) {
        words.set(i, END_OF_OPTIONS);
        return;
      }
      if (command.parser().stopAtPositional() && !isOption(word, command)) {
        return;
      }
      OptionSpec option = command.optionsMap().get(word);
      if (option == null || option.arity().max() == 0 || i + 1 == words.size()) {
        continue;
      }
      String next = words.get(i + 1);
      if (!isOption(next, command)) {
        i++;
      } else if (option.arity().min() == 0) {
        words.set(i, word + "=" + option.fallbackValue());
      } else {
        throw new ParameterException(
            command.commandLine(),
            "Expected parameter for option '%s' but found '%s'. If that is the value, write %s=%s"
                .formatted(word, next, word, next));
      }
    }
  }

  private static boolean isOption(String word, CommandSpec command) {
    return word.equals("--") || command.optionsMap().containsKey(word.split("=", 2)[0]);
  }
}
