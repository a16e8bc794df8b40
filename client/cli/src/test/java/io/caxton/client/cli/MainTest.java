package io.caxton.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MainTest {
  @Test
  void shouldBuildOnlyTheNamedCommand() {
    var commands = Main.commandLineFor("task", "count").getSubcommands();
    assertThat(commands).containsOnlyKeys("task");
    assertThat(commands.get("task").getSubcommands()).containsOnlyKeys("count");
  }

  @Test
  void shouldPrintTheSameHelpAndErrorsAsTheWholeTree() {
    CommandLine whole = Main.commandLine();
    for (String line :
        List.of(
            "tsk",
            "help task",
            "task",
            "task -V",
            "task cont",
            "task queue",
            "task count queue",
            "task count list",
            "task count -V",
            "task bulk",
            "task bulk cancel -h",
            "task count --help")) {
      String[] args = line.split(" ");
      assertThat(output(Main.commandLineFor(args), args)).as(line).isEqualTo(output(whole, args));
    }
  }

  @Test
  void shouldTrainWithCallsThatSucceed() throws IOException {
    assertThat(new TrainCommand().call()).isZero();
  }

  private static String output(CommandLine command, String[] args) {
    StringWriter text = new StringWriter();
    int exitCode =
        command.setOut(new PrintWriter(text)).setErr(new PrintWriter(text)).execute(args);
    return exitCode + "\n" + text;
  }
}
