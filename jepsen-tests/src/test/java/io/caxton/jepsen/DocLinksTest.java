package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the links in the manual, and the references to it in sources, scripts and alerts. */
@Tag("packaging")
class DocLinksTest {
  private static final Path HOME = Path.of(System.getProperty("caxton.home")).normalize();
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern REFERENCE = Pattern.compile("(docs/[\\w/-]+\\.md(#[\\w-]+)?)");

  @Test
  void shouldLinkOnlyToFilesAndHeadingsThatExist() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      for (String link : links(page)) {
        String target = link.startsWith("#") ? page.getFileName() + link : link;
        if (!exists(page.getParent(), target)) {
          broken.add(HOME.relativize(page) + ": " + link);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void shouldReachEveryPageFromTheReadme() throws IOException {
    List<Path> reached = new ArrayList<>(List.of(HOME.resolve("README.md")));
    List<Path> unreached = new ArrayList<>(pages());
    unreached.removeAll(reached);
    assertThat(unreached).isNotEmpty();
    for (int i = 0; i < reached.size(); i++) {
      for (String link : links(reached.get(i))) {
        Path target = reached.get(i).resolveSibling(link.split("#", 2)[0]).normalize();
        Path page = Files.isDirectory(target) ? target.resolve("README.md") : target;
        if (unreached.remove(page)) {
          reached.add(page);
        }
      }
    }
    assertThat(unreached).isEmpty();
  }

  @Test
  void shouldNameOnlyExistingPagesInSources() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : files("bin/.*|.*pom\\.xml|.*/src/packaging/.*|.*\\.(java|proto|m?js)")) {
      for (String reference : find(REFERENCE, Files.readString(file))) {
        if (!exists(HOME, reference)) {
          broken.add(HOME.relativize(file) + ": " + reference);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  private static boolean exists(Path directory, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path file = directory.resolve(parts[0]);
    return Files.exists(file)
        && (parts.length == 1
            || find(HEADING, prose(file)).stream()
                .map(DocLinksTest::anchor)
                .anyMatch(parts[1]::equals));
  }

  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  private static List<String> links(Path page) throws IOException {
    return find(LINK, prose(page));
  }

  private static String prose(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?s)```.*?```", "");
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static List<Path> pages() throws IOException {
    return files("README\\.md|docs/.*\\.md");
  }

  private static List<Path> files(String pattern) throws IOException {
    List<Path> files = new ArrayList<>();
    collect(HOME, files);
    return files.stream()
        .filter(file -> HOME.relativize(file).toString().matches(pattern))
        .toList();
  }

  private static void collect(Path directory, List<Path> into) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.sorted().toList()) {
        if (!Files.isDirectory(entry)) {
          into.add(entry);
        } else if (!entry.getFileName().toString().matches("target|node_modules|\\..*")) {
          collect(entry, into);
        }
      }
    }
  }
}
