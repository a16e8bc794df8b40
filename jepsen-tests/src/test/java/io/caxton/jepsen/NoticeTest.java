package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The "Jars:" lines of NOTICE name exactly the third-party jars that ship. */
@Tag("packaging")
class NoticeTest {
  private static final Path HOME = Path.of(System.getProperty("caxton.home"));
  private static final String OURS =
      "(cli|client|proto|raft-server|state-machine|tools)-"
          + Pattern.quote(System.getProperty("caxton.version") + ".jar");

  @Test
  void shouldListEveryShippedJarAndNoOther() throws IOException {
    List<String> listed =
        Files.readAllLines(HOME.resolve("raft-server/src/packaging/NOTICE")).stream()
            .map(String::strip)
            .filter(line -> line.startsWith("Jars: "))
            .flatMap(line -> Stream.of(line.split(" ")).skip(1))
            .toList();
    List<String> shipped = new ArrayList<>();
    for (String folder : List.of("lib", "tools")) {
      try (Stream<Path> jars = Files.list(HOME.resolve("target/caxton").resolve(folder))) {
        jars.map(jar -> jar.getFileName().toString())
            .filter(jar -> !jar.matches(OURS))
            .forEach(shipped::add);
      }
    }

    assertThat(shipped)
        .filteredOn(jar -> listed.stream().noneMatch(name -> covers(name, jar)))
        .as("jars to add to NOTICE")
        .isEmpty();
    assertThat(listed)
        .filteredOn(name -> shipped.stream().noneMatch(jar -> covers(name, jar)))
        .as("names to remove from NOTICE")
        .isEmpty();
  }

  private static boolean covers(String name, String jar) {
    return jar.matches(name.replace("*", ".*") + "-[0-9].*");
  }
}
