package io.caxton.client.cli;

import io.caxton.client.cli.call.ClientCommand;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/**
 * Rejects values that would change their meaning in a request. Protobuf fields are unsigned, and
 * they cannot distinguish 0 or an empty string from a value that was not given.
 */
final class CheckedValues implements IExecutionStrategy {
  /** Options for which the cluster would replace 0 with its default. */
  private static final Set<String> POSITIVE =
      Set.of(
          "--at",
          "--attempts",
          "--backoff",
          "--backoff-max",
          "--backoff-percent",
          "--catch-up-max",
          "--dead-retention",
          "--dead-tasks-max",
          "--deadline",
          "--jitter-percent",
          "--last",
          "--late-after",
          "--lease",
          "--rate-period",
          "--retention",
          "--retention-tasks",
          "--tasks-max",
          "--undo-attempts",
          "--until");

  /** Labels of values that name something. An empty one would select the default, or everything. */
  private static final Set<String> NAMING =
      Set.of(
          "AGENT", "CAUSE", "FILE", "HASH", "ID", "KEY", "NAME", "NAME[:VERSION]", "PLACE", "ZONE");

  /** A seed may be negative, and a checkpoint may have an empty schema id. */
  private static final Set<String> UNCHECKED = Set.of("--seed", "--schema");

  private final IExecutionStrategy runs = new RunLast();

  @Override
  public int execute(ParseResult parsed) {
    for (CommandLine command : parsed.asCommandLineList()) {
      for (ArgSpec argument : new LinkedHashSet<>(command.getParseResult().matchedArgs())) {
        String name =
            argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        if (!UNCHECKED.contains(name)) {
          checkNumber(command, name, argument.getValue());
          checkText(command, name, argument);
        }
      }
    }
    return runs.execute(parsed);
  }

  private static void checkNumber(CommandLine command, String name, Object value) {
    switch (value) {
      case Optional<?> optional -> optional.ifPresent(one -> checkNumber(command, name, one));
      case Map<?, ?> map -> map.forEach((key, one) -> checkNumber(command, name + " " + key, one));
      case Duration duration -> checkNumber(command, name, duration.toMillis());
      case BigInteger signedAmount -> {}
      case Number number when number.doubleValue() < 0 ->
          throw new ParameterException(command, name + " is " + number + ", must not be below 0");
      case Number number
          when number.doubleValue() == 0
              && POSITIVE.contains(name)
              && command.getCommand() instanceof ClientCommand ->
          throw new ParameterException(
              command, name + " is 0, must be above 0. Omit the option to use its default.");
      case null, default -> {}
    }
  }

  private static void checkText(CommandLine command, String name, ArgSpec argument) {
    Map<String, String> byKey = new HashMap<>();
    for (String text : argument.originalStringValues()) {
      boolean list = !argument.splitRegex().isEmpty();
      if ((list || NAMING.contains(argument.paramLabel())) && text.isEmpty()) {
        throw new ParameterException(
            command, name + " is empty. Give it a value, and check for an unset shell variable.");
      }
      if (list && (text.startsWith(",") || text.contains(",,"))) {
        throw new ParameterException(
            command, name + " '" + text + "' has an empty item. Remove the extra comma.");
      }
      String earlier = argument.typeInfo().isMap() ? byKey.put(text.split("=", 2)[0], text) : null;
      if (earlier != null && !earlier.equals(text)) {
        throw new ParameterException(
            command,
            "%s sets one key twice: '%s' and '%s'. Give each key once."
                .formatted(name, earlier, text));
      }
    }
  }
}
