package io.caxton.jepsen;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.node.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a page's "console" blocks in one shell against a new server. A command must print the lines
 * that the page shows, apart from numbers, or must succeed if the page shows none.
 */
@Tag("api")
@Tag("long")
class GuideExamplesTest {
  private static final Path DOCS = Path.of(System.getProperty("caxton.home", ".."), "docs");
  private static final String DOCUMENTED_ADDRESS = "127.0.0.1:7201";
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```console\\n(.*?)^```$");

  /** A command, which continues after a line that ends with \ or a comma, and its output. */
  private static final Pattern STEP =
      Pattern.compile("(?m)^\\$ ((?:.*[\\\\,]\\n)*.*\\n)((?:(?!\\$ ).*\\n)*)");

  @RegisterExtension final Clusters clusters = new Clusters();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "how-to/documents.md",
        "how-to/erase-runs.md",
        "how-to/fairness.md",
        "how-to/inspect-and-fork-runs.md",
        "how-to/manage-queues.md",
        "how-to/ordering-and-rate-limits.md",
        "how-to/retries-and-timeouts.md",
        "advanced/routing-messages.md",
        "advanced/run-a-program.md",
        "how-to/schedules.md",
        "advanced/shared-values.md",
        "reference/http.md"
      })
  void shouldPrintWhatThePageShows(String page) throws IOException, InterruptedException {
    Needs.programs("bash", "curl", "jq");
    List<MatchResult> steps =
        BLOCK
            .matcher(Files.readString(DOCS.resolve(page)))
            .results()
            .flatMap(block -> STEP.matcher(block.group(1)).results())
            .toList();
    assertThat(steps).isNotEmpty();
    Path folder = Files.createDirectories(clusters.folder().resolve("shell")).toAbsolutePath();
    StringBuilder script = new StringBuilder("set -o pipefail\n");
    for (int i = 0; i < steps.size(); i++) {
      script.append(
          "{ %s} > %d.out 2>&1; echo $? > %d.exit\n".formatted(steps.get(i).group(1), i, i));
    }

    run(script + "wait\n", folder, clusters.of(1).start());

    for (int i = 0; i < steps.size(); i++) {
      String output = Files.readString(folder.resolve(i + ".out"));
      String description = page + ": " + steps.get(i).group(1) + output;
      List<String> shown = comparable(steps.get(i).group(2));
      if (shown.isEmpty()) {
        assertThat(folder.resolve(i + ".exit")).as(description).hasContent("0");
      } else {
        assertThat(comparable(output)).as(description).containsSubsequence(shown);
      }
    }
  }

  private static void run(String script, Path folder, TestCluster cluster)
      throws IOException, InterruptedException {
    Path launcher = folder.resolve("caxton");
    Files.writeString(
        launcher,
        QuickJava.command("io.caxton.client.cli.Main").stream()
            .collect(joining("' '", "#!/bin/sh\nexec '", "' \"$@\"\n")));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    String address = cluster.awaitLeader().addresses().admin().toString();
    Path log = folder.resolve("shell.log");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script.replace(DOCUMENTED_ADDRESS, address))
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
    builder.environment().put("CAXTON_ADDRESSES", cluster.clientAddresses().getFirst());
    builder.environment().put("LC_ALL", "C");
    builder.environment().put("TZ", "UTC");
    builder.environment().put("no_proxy", "*");
    Process shell = builder.start();
    try {
      assertThat(shell.waitFor(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS))
          .as("the examples finish and stop their agents")
          .isTrue();
      assertThat(shell.exitValue()).as(Files.readString(log)).isZero();
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }

  /** Ids, positions and times differ between runs, and "..." stands for omitted lines. */
  private static List<String> comparable(String output) {
    return output
        .lines()
        .map(line -> line.replaceAll("\\d+", "0").replaceAll("\\s+", " ").strip())
        .map(line -> line.replace("+0.0 s", "+0 ms"))
        .filter(line -> !line.isEmpty() && !line.equals("..."))
        .toList();
  }
}
