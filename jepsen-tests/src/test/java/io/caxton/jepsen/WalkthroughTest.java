package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.node.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the example of docs/advanced/other-languages.md against real servers. */
@Tag("api")
@Tag("long")
class WalkthroughTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldWorkFromAnotherLanguage() throws IOException, InterruptedException {
    // given its packages, and a copy that sees the proto files where the original does
    Path home = Path.of(System.getProperty("caxton.home", ".."));
    Path examples = Files.createDirectories(clusters.folder().resolve("docs/examples"));
    Files.copy(home.resolve("docs/examples/walkthrough.mjs"), examples.resolve("walkthrough.mjs"));
    Files.createSymbolicLink(
        clusters.folder().resolve("proto"), home.resolve("proto").toRealPath());
    Needs.programs("node");
    Path modules = home.resolve("target/test-tools/walkthrough/node_modules");
    if (Files.notExists(modules)) {
      Needs.skip("the example's npm packages are missing; bin/test --long --install installs them");
    }
    Files.createSymbolicLink(examples.resolve("node_modules"), modules.toRealPath());
    TestCluster cluster = clusters.of(3).start();

    // when
    String addresses = String.join(",", cluster.clientAddresses());
    String said = output(examples, "node", "walkthrough.mjs", addresses);

    // then
    assertThat(said)
        .containsSubsequence("session ", "agent node-1 epoch 1", "attempt 1")
        .contains("TASK_STATE_COMPLETED hello, world")
        .contains("recovered in epoch 2 with sum 7")
        .contains("answered 12");
  }

  private static String output(Path folder, String... command)
      throws IOException, InterruptedException {
    Path log = folder.resolve("output.log");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!process.waitFor(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
    int exitCode = process.waitFor();
    String said = Files.readString(log, StandardCharsets.UTF_8);
    assertThat(exitCode).as(String.join(" ", command) + "\n" + said).isZero();
    return said;
  }
}
