package io.caxton.state.wording;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Pins the string literals that may reach replicated state, including those on paths that no golden
 * log takes. A class counts as replicated unless it is exempted here.
 */
class ReplicatedTextTest {
  private static final Path SOURCES = Path.of("src/main/java/io/caxton/state");
  private static final Path PINNED = Path.of("src/test/resources/replicated-text.txt");

  /** Snapshot files, reads, and validation before a command is appended to the log. */
  private static final Pattern EXEMPT =
      Pattern.compile(
          "(snapshot|request|wording|task/read)/.*|.*/(?!Question)\\w+Checks|.*Exception"
              + "|.*(Reads|Previews|RecoveryRemarks|RouteWords|AgentTroubles|WallTimes)");

  /** Pinned everywhere: a new use could bring validation text into a command's result. */
  private static final String VALIDATION = "new Checks()";

  private static final String LITERAL = "\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])++'";

  /** Comments and throw statements are matched so that the literals inside them are skipped. */
  private static final Pattern TOKEN =
      Pattern.compile(
          String.join(
              "|",
              "(?s)/\\*.*?\\*/",
              "//[^\n]*",
              "throw new (?:" + LITERAL + "|[^;])*+;",
              LITERAL,
              Pattern.quote(VALIDATION)));

  @Test
  void shouldKeepTextThatReplicasStore() throws IOException {
    Set<String> found = new TreeSet<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        found.addAll(literals(file));
      }
    }
    Files.write(Path.of("target/replicated-text.txt"), found);
    List<String> pinned = Files.readAllLines(PINNED);

    assertThat(pinned.stream().filter(line -> !found.contains(line)))
        .as(
            "Changing stored text makes replicas diverge during a rolling upgrade. Restore it and"
                + " reword it in Wording. Edit %s only for text that moved or is never stored.",
            PINNED)
        .isEmpty();
    assertThat(found.stream().filter(line -> !pinned.contains(line)))
        .as(
            "New text may be stored only from an unreleased feature level on. If that holds, copy"
                + " target/replicated-text.txt to %s.",
            PINNED)
        .isEmpty();
  }

  private static List<String> literals(Path file) throws IOException {
    String name = SOURCES.relativize(file).toString().replace(".java", "");
    boolean replicated = !EXEMPT.matcher(name).matches();
    // The formatter splits long literals across lines.
    String source = Files.readString(file).replaceAll("\"\\s+\\+ \"", "");
    return TOKEN
        .matcher(source)
        .results()
        .map(MatchResult::group)
        .filter(token -> token.equals(VALIDATION) || (replicated && token.matches("[\"'].+[\"']")))
        .map(token -> name + " " + token)
        .toList();
  }
}
