package io.caxton.client.cli;

import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.node.TokenSource;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Two lines about a wrong command line, with the nearest right word; the list of commands where one
 * is missing; an object with --json.
 */
final class UsageErrors implements IParameterExceptionHandler {
  @Override
  public int handleParseException(ParameterException wrong, String[] args) {
    CommandLine command = wrong.getCommandLine();
    PrintWriter err = command.getErr();
    String message = TokenSource.redact(wrong.getMessage());
    err.println("caxton: " + message);
    UnmatchedArgumentException.printSuggestions(wrong, err);
    String advice = "See: " + command.getCommandSpec().qualifiedName() + " --help";
    if (command.getSubcommands().isEmpty() || wrong instanceof UnmatchedArgumentException) {
      err.println("  " + advice);
    } else {
      command.usage(err);
    }
    if (Arrays.asList(args).contains("--json")) {
      Map<String, Object> error =
          Json.object("message", message, "advice", advice, "exit_code", ExitCode.USAGE);
      command.getOut().println(Json.of(Map.of("error", error)));
    }
    return ExitCode.USAGE;
  }
}
