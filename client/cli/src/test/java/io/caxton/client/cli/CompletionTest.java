package io.caxton.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks the shells themselves, those that are installed. */
class CompletionTest {
  @TempDir private Path dir;

  @Test
  void shouldCompleteInBash() throws Exception {
    String ask =
        """
        source "$0"
        COMP_WORDS=(caxton task sub); COMP_CWORD=2; _complete_caxton; echo "${COMPREPLY[@]}"
        COMP_WORDS=(caxton task submit --pri); COMP_CWORD=3; _complete_caxton; echo "${COMPREPLY[@]}"
        """;
    assertThat(ask("bash", "-c", ask)).contains("submit", "--priority");
  }

  @Test
  void shouldBeTakenByZsh() throws Exception {
    String ask =
        "autoload -U compinit && compinit -u -D; source \"$0\" && echo \"$_comps[caxton]\"";
    assertThat(ask("zsh", "-f", "-c", ask)).contains("_bash_complete");
  }

  @Test
  void shouldCompleteInFish() throws Exception {
    String ask =
        """
        source $argv[1]
        complete -C 'caxton ta'
        complete -C 'caxton task sub'
        complete -C 'caxton task submit --pri'
        complete -C 'caxton task submit --late '
        """;
    assertThat(ask("fish", "--no-config", "-c", ask))
        .contains("task\t", "submit\t", "--priority\t", "accept-if-unassigned")
        .doesNotContain("cluster");
  }

  private String ask(String shell, String... arguments) throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin", shell)), "needs /usr/bin/" + shell);
    StringWriter script = new StringWriter();
    Main.commandLine().setOut(new PrintWriter(script)).execute("completion", shell);
    Path file = Files.writeString(dir.resolve(shell), script.toString());
    ProcessBuilder ask = new ProcessBuilder(shell);
    ask.command().addAll(java.util.List.of(arguments));
    ask.command().add(file.toString());
    ask.environment().put("HOME", dir.toString());
    Process process = ask.redirectErrorStream(true).start();
    String answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(answer).isZero();
    return answer;
  }
}
