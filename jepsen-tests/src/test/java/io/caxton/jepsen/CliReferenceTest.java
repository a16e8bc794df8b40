package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cluster.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("api")
class CliReferenceTest {
  private static final String STALE =
      "docs/reference/cli is out of date. Regenerate it with: bin/test --only CliReferenceTest"
          + " -Dcaxton.docs.write=true";

  @Test
  void shouldMatchTheCommandsHelp() throws IOException {
    Path folder = Path.of(System.getProperty("caxton.home"), "docs/reference/cli");
    Map<String, String> pages = CliPages.byFileName();
    if (Boolean.getBoolean("caxton.docs.write")) {
      Folders.delete(folder);
      Files.createDirectories(folder);
      for (Map.Entry<String, String> page : pages.entrySet()) {
        Files.writeString(folder.resolve(page.getKey()), page.getValue());
      }
    }
    assertThat(folder.toFile().list((parent, name) -> name.endsWith(".md")))
        .as(STALE)
        .containsExactlyInAnyOrderElementsOf(pages.keySet());
    pages.forEach((name, page) -> assertThat(folder.resolve(name)).as(STALE).hasContent(page));
  }

  @Test
  void shouldDescribeEveryOptionAndArgument() {
    assertThat(
            CliPages.commands().stream()
                .flatMap(CliPages::withDescendants)
                .flatMap(command -> command.getCommandSpec().args().stream())
                .filter(argument -> String.join("", argument.description()).isBlank()))
        .isEmpty();
  }
}
