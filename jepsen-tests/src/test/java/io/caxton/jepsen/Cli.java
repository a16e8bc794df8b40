package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/** The command line, in this process: a new one would take a second each time. */
final class Cli {
  private Cli() {}

  /** What it printed, and how it ended. */
  record Result(int exitCode, String output) {
    Result succeeded() {
      assertThat(exitCode).as(output).isZero();
      return this;
    }
  }

  static Result run(String... arguments) {
    return run(List.of(arguments));
  }

  static Result run(List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter printer = new PrintWriter(output, true);
    String[] words = arguments.toArray(String[]::new);
    int exitCode = Main.commandLineFor(words).setOut(printer).setErr(printer).execute(words);
    return new Result(exitCode, output.toString());
  }
}
