package io.caxton.client.cli;

import io.caxton.client.console.ExitCode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = "Prints a shell script that enables Tab completion of commands and options.",
    footer = {
      "",
      "To enable completion, add the line for your shell to its startup file:",
      "  bash   source <(caxton completion bash)          in ~/.bashrc",
      "  zsh    source <(caxton completion zsh)           in ~/.zshrc, after compinit",
      "  fish   caxton completion fish | source           in ~/.config/fish/config.fish"
    })
final class CompletionCommand implements Callable<Integer> {
  /** Those it is known for. */
  enum Shell {
    BASH,
    ZSH,
    FISH;

    @Override
    public String toString() {
      return name().toLowerCase(java.util.Locale.ROOT);
    }
  }

  @Parameters(
      paramLabel = "SHELL",
      description = "The shell to print the script for: ${COMPLETION-CANDIDATES}.")
  private Shell shell;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    CommandLine caxton = Main.commandLine();
    ServerCommands.addSettings(caxton);
    PrintWriter out = spec.commandLine().getOut();
    // The one for bash also knows how to make zsh take it.
    out.print(
        shell == Shell.FISH
            ? FishCompletion.of(caxton)
            : AutoComplete.bash(caxton.getCommandName(), caxton));
    out.flush();
    return ExitCode.OK;
  }
}
