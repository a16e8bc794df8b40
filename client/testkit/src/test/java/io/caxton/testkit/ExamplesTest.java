package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Java and XML in the user documentation comes from the projects in docs/examples. */
class ExamplesTest {
  private static final Path HOME = Path.of(System.getProperty("caxton.home"));
  private static final Pattern BLOCK = Pattern.compile("```(?:java|xml)\n(.*?)```", Pattern.DOTALL);

  @Test
  void shouldShowOnlyCodeThatTheExamplesContain() throws IOException {
    StringBuilder code = new StringBuilder();
    for (Path source : files("docs/examples", ".*\\.(java|xml)")) {
      code.append(withoutWhitespace(Files.readString(source)));
    }
    List<Path> pages = new ArrayList<>(files("docs", "(?!internals/).*/.*\\.md"));
    pages.add(HOME.resolve("README.md"));

    // The Python SDK's tests run the complete programs on these pages, in all languages.
    pages.removeIf(page -> page.endsWith("trace-runs.md") || page.endsWith("encrypt-payloads.md"));
    int blocks = 0;
    List<String> missing = new ArrayList<>();
    for (Path page : pages) {
      for (Matcher block = BLOCK.matcher(Files.readString(page)); block.find(); blocks++) {
        if (code.indexOf(withoutWhitespace(block.group(1))) < 0) {
          missing.add(HOME.relativize(page) + ":\n" + block.group(1));
        }
      }
    }

    assertThat(blocks).isGreaterThan(1);
    assertThat(missing).as("code blocks that no file in docs/examples contains").isEmpty();
  }

  private static List<Path> files(String folder, String pattern) throws IOException {
    Path root = HOME.resolve(folder);
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(name -> name.matches(pattern) && !name.matches("(.*/)?(target|node_modules)/.*"))
          .map(root::resolve)
          .toList();
    }
  }

  private static String withoutWhitespace(String text) {
    return text.replaceAll("\\s+", "");
  }
}
