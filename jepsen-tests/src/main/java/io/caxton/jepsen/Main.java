package io.caxton.jepsen;

import io.caxton.jepsen.run.JepsenCommand;
import io.caxton.jepsen.sim.SimCommand;
import io.caxton.text.LiteralArguments;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** bin/caxton jepsen and bin/caxton sim. */
@Command(
    name = "caxton",
    mixinStandardHelpOptions = true,
    description = "Tests Caxton under injected faults.",
    subcommands = {JepsenCommand.class, SimCommand.class})
public final class Main {
  private Main() {}

  public static CommandLine commandLine() {
    return LiteralArguments.configure(new CommandLine(new Main()))
        .setUsageHelpAutoWidth(true)
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  public static void main(String[] args) {
    System.exit(commandLine().execute(args));
  }
}
