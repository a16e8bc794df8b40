package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cluster.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What bin/package makes, used as on a machine that has nothing else: no JDK, no variables. */
@Tag("slow")
class InstalledTest {
  private static final long SECONDS_MAX = 60;

  @TempDir private Path dir;
  private final int port = new FreePorts().next();
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void end() throws InterruptedException {
    for (Process process : started) {
      process.destroy();
      process.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  @Test
  void shouldDoAFirstTaskAndFindItAgain() throws Exception {
    // given an installed folder with a space in its name, reached by a link
    Path installed = dir.resolve("in stalled/caxton");
    install(installed);
    Files.createSymbolicLink(dir.resolve("caxton"), installed.resolve("bin/caxton"));

    // when a server runs, then what is typed beside it finds it
    Process server = dev();
    caxton("task", "submit", "hello", "--id", "first");
    started.add(start(Redirect.DISCARD, "agent", "run", "--", "tr", "a-z", "A-Z"));
    assertThat(caxton("task", "await", "first")).contains("HELLO");

    // and its class path has neither fault injectors nor the clients of other systems
    assertThat(server.children().toList())
        .singleElement()
        .satisfies(
            node ->
                assertThat(node.info().commandLine().orElseThrow())
                    .contains("lib/caxton.jar io.caxton.server.Main"));
    assertThat(installed.resolve("lib"))
        .isDirectoryNotContaining("glob:**/{jepsen,tools,amqp,byte-buddy}-*.jar");

    // and another one is told that it runs
    Process second = start(Redirect.PIPE, "dev");
    assertThat(second.waitFor()).isEqualTo(4);
    assertThat(second.errorReader().readLine()).contains("runs already, at 127.0.0.1:");

    // when it is killed, then the next one has its data
    server.destroyForcibly().waitFor();
    server = dev();
    assertThat(caxton("task", "list")).contains("first").contains("COMPLETED");

    // and the demos and benchmarks are there
    assertThat(caxton("demo", "hundred", "--list")).contains("commit-sent");
    assertThat(caxton("bench", "core", "--commands", "1000", "--json"))
        .contains("operations_per_second");

    // and Ctrl-C is an orderly end
    new ProcessBuilder("kill", "-INT", Long.toString(server.pid())).start().waitFor();
    assertThat(server.waitFor()).isZero();
  }

  /** The folder without the long training; its jars are those that are tested here. */
  static void install(Path installed) throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("caxton.home"));
    Path lib = home.resolve("target/caxton/lib");
    ProcessBuilder builder =
        new ProcessBuilder(
            home.resolve("bin/package").toString(),
            "--folder",
            installed.toString(),
            lib.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    assertThat(output(builder.redirectErrorStream(true).start(), 0)).isEmpty();
    for (String trained : List.of("trained-", "server-trained-")) {
      Files.createFile(installed.resolve("cache/" + trained + Runtime.version().feature()));
    }
  }

  /** A server that serves: its first line says so. */
  private Process dev() throws IOException {
    Process server = start(Redirect.PIPE, "dev", "--port", Integer.toString(port));
    started.add(server);
    assertThat(server.inputReader().readLine()).startsWith("Caxton serves at 127.0.0.1:");
    return server;
  }

  private String caxton(String... arguments) throws IOException, InterruptedException {
    return output(start(Redirect.PIPE, arguments), 0);
  }

  private static String output(Process process, int exitCode)
      throws IOException, InterruptedException {
    try (BufferedReader reader = process.inputReader()) {
      String text = String.join("\n", reader.lines().toList());
      assertThat(process.waitFor()).as(text).isEqualTo(exitCode);
      return text;
    }
  }

  private Process start(Redirect output, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(dir.resolve("caxton").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(dir.toFile()).redirectOutput(output);
    builder.environment().clear();
    return builder.start();
  }
}
