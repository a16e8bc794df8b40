package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Parses, without running them, the caxton commands in the code blocks of the README and docs. */
@Tag("api")
class DocumentedCommandsTest {
  private static final Path HOME = Path.of(System.getProperty("caxton.home", ".."));
  private static final CommandLine SERVER = io.caxton.server.Main.commandLine();
  private static final CommandLine TOOLS = Main.commandLine();
  private static final CommandLine CLIENT = io.caxton.client.cli.Main.commandLine();
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```$");
  private static final String WORD = "(?:'[^']*'|\"[^\"]*\"|\\$\\([^)]*\\)|[^\\s'\"|&;<>()])+";

  /** The program's name where a command can begin, and its arguments up to a shell operator. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:^|[|&;(]|\\bdo |\\bthen )\\s*(?:\\$ )?(?:sudo (?:-u \\S+ )?+)?(?:\\w+=[^\\s(]+ )*"
              + "(?:\\S*bin/)?caxton((?: +(?!#|\\d>)"
              + WORD
              + ")+)");

  @Test
  void shouldParseEveryCommand() throws IOException {
    List<String> errors = new ArrayList<>();
    int count = 0;
    try (Stream<Path> docs = Files.walk(HOME.resolve("docs"))) {
      for (Path page : Stream.concat(Stream.of(HOME.resolve("README.md")), docs).toList()) {
        if (page.toString().endsWith(".md") && !page.toString().contains("node_modules")) {
          for (String command : commands(Files.readString(page))) {
            count++;
            errors(command)
                .forEach(
                    error ->
                        errors.add(HOME.relativize(page) + ": caxton " + command + ": " + error));
          }
        }
      }
    }
    assertThat(count).isGreaterThan(30);
    assertThat(String.join("\n", errors)).isEmpty();
  }

  @Test
  void shouldFindCommandsInShellSyntax() {
    String page =
        """
        ```console
        $ id=$(bin/caxton task submit 'a | b' \\
            --json) && sudo -u caxton caxton config 2> log # comment
        caxton printed this line
        ```
        """;
    assertThat(commands(page)).containsExactly("task submit 'a | b' --json", "config");
  }

  @Test
  void shouldReportMistakes() {
    assertThat(
            List.of(
                "tsk list",
                "task lst",
                "task list --quue q",
                "task get",
                "task await t --for 5",
                "server --nod-id n1"))
        .allSatisfy(command -> assertThat(errors(command)).isNotEmpty());
  }

  private static List<String> commands(String page) {
    return BLOCK
        .matcher(page)
        .results()
        .flatMap(block -> inputLines(block.group(2)))
        .flatMap(line -> COMMAND.matcher(line).results())
        .map(command -> command.group(1).strip())
        // A synopsis, such as "task get [OPTIONS] ID", is not a command.
        .filter(command -> !command.matches("[a-z -]*(\\[|COMMAND|SHELL).*"))
        // The launcher script handles this option itself.
        .filter(command -> !command.equals("--print-java-home"))
        // A shell function that adds connection options needs some command to parse them with.
        .map(command -> command.replace("\"$@\"", "cluster status"))
        .toList();
  }

  /** In a block with prompts, the lines without a prompt are output. */
  private static Stream<String> inputLines(String block) {
    List<String> lines = block.replaceAll(" *\\\\\\n *", " ").lines().map(String::strip).toList();
    List<String> prompted = lines.stream().filter(line -> line.startsWith("$ ")).toList();
    return (prompted.isEmpty() ? lines : prompted).stream();
  }

  private static List<String> errors(String command) {
    String[] words =
        Pattern.compile(WORD)
            .matcher(command)
            .results()
            .map(MatchResult::group)
            .map(word -> word.replaceAll("'([^']*)'|\"([^\"]*)\"", "$1$2"))
            .toArray(String[]::new);
    CommandLine parser =
        switch (words[0]) {
          case "server", "config", "rescue", "inspect" -> SERVER;
          case "jepsen", "sim" -> TOOLS;
          default -> CLIENT;
        };
    collectErrors(parser);
    return parser.parseArgs(words).asCommandLineList().stream()
        .flatMap(parsed -> parsed.getParseResult().errors().stream())
        .filter(error -> !isAboutPlaceholder(error))
        .map(Exception::getMessage)
        .toList();
  }

  private static void collectErrors(CommandLine parser) {
    parser.getCommandSpec().parser().collectErrors(true);
    parser.getSubcommands().values().forEach(DocumentedCommandsTest::collectErrors);
  }

  /** A shell variable or a placeholder such as SEED need not convert to its option's type. */
  private static boolean isAboutPlaceholder(Exception error) {
    return error instanceof ParameterException invalid
        && invalid.getValue() != null
        && invalid.getValue().matches("[A-Z_]+|.*\\$.*");
  }
}
