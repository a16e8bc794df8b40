package io.caxton.jepsen.bench.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.Needs;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Restate always asks GitHub for its latest release, so it runs in a network namespace. */
@Tag("tools")
@Tag("long")
class RestateSystemTest {
  @Test
  void shouldReturnVerifiedResults() throws IOException {
    Needs.programs("npm");
    Path tools = Path.of(System.getProperty("caxton.home"), "target/test-tools");
    Path node = tools.resolve("node/bin/node");
    if (!Files.isExecutable(node) || !Shell.attempt("unshare", "-rn", "ip", "link").ok()) {
      Needs.skip(
          "the test needs network namespaces, and Node.js 26 from bin/test --install --long");
    }
    String nodejs = "--nodejs=" + node;
    String cache = "--cache-dir=" + tools.resolve("rivals");
    RestateSystem.install(CommandLine.populateCommand(new RivalPrograms(), nodejs, cache));

    String output =
        Shell.run(
            "unshare",
            "-rn",
            "sh",
            "-c",
            "ip link set lo up && exec \"$0\" \"$@\"",
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"),
            "io.caxton.client.cli.Main",
            "bench",
            "workflows",
            "--systems=restate",
            "--callers=4",
            "--warmup-seconds=0",
            "--seconds=1",
            nodejs,
            cache);

    assertThat(output).containsPattern("[1-9]\\d* results were verified, and 0 calls failed");
  }
}
