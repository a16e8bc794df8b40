package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.cluster.FreePorts;
import io.caxton.jepsen.host.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What bin/package makes, used as on a machine that has nothing else: no JDK, no variables. */
@Tag("packaging")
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
  @Tag("long")
  void shouldDoAFirstTaskAndFindItAgain() throws Exception {
    // given an installed folder with a space in its name, reached by a link
    Path installed = dir.resolve("in stalled/caxton");
    install(installed);
    use(installed, installed.resolve("bin/caxton"));
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  @Tag("long")
  void shouldRunFromTheArchiveAndTheDebianPackage(@TempDir Path build) throws Exception {
    Needs.linux("the Debian package");
    Needs.programs("tar", "dpkg-deb");
    Path tree = Files.createDirectory(build.resolve("tree"));
    Path packages = makePackages(tree);
    String version = System.getProperty("caxton.version");
    String deb = "caxton_" + version + "_" + Shell.run("dpkg", "--print-architecture") + ".deb";
    Shell.run("tar", "-xzf", packages + "/caxton-" + version + ".tar.gz", "-C", build.toString());
    Shell.run("dpkg-deb", "-x", packages + "/" + deb, build + "/debian");
    Shell.run(tree + "/.ci/try-packages", packages.toString());
    // Any path into the build tree is broken from here on.
    Files.move(tree, build.resolve("moved"));

    Path archive = build.resolve("caxton-" + version);
    dir = Files.createDirectory(build.resolve("archive-user"));
    use(archive, archive.resolve("bin/caxton"));
    runDemoAndBenchmark();

    dir = Files.createDirectory(build.resolve("debian-user"));
    use(build.resolve("debian/usr/lib/caxton"), build.resolve("debian/usr/bin/caxton"));
    runDemoAndBenchmark();
  }

  /** Builds in a copy of the sources, because a build replaces the jars that the tests run on. */
  private static Path makePackages(Path tree) throws IOException {
    String sources = tree + ".tar";
    Shell.run(
        "tar",
        "-cf",
        sources,
        "--exclude=target",
        "--exclude=node_modules",
        "--exclude=.git",
        "-C",
        System.getProperty("caxton.home"),
        ".");
    Shell.run("tar", "-xf", sources, "-C", tree.toString());
    // The build that runs this test has already downloaded everything.
    Files.writeString(
        tree.resolve(".mvn/maven.config"),
        "--offline\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    Shell.run("env", "CAXTON_JAVA=" + System.getProperty("java.home"), tree + "/bin/package");
    return tree.resolve("target/package");
  }

  private void runDemoAndBenchmark() throws IOException, InterruptedException {
    Path input = Files.createDirectory(dir.resolve("input"));
    for (int i = 0; i < 5; i++) {
      Files.writeString(input.resolve("file" + i), "text " + i);
    }
    assertThat(caxton("demo", "--input=" + input, "--agents=3", "--seed=1", "--json"))
        .containsPattern("\"lost\": ?0");
    assertThat(
            caxton(
                "bench start --nodes=1 --rate=100 --seconds=2 --idle-seconds=1 --json".split(" ")))
        .containsPattern("\"stored\": ?[1-9]");
  }

  private void use(Path installed, Path launcher) throws Exception {
    Files.createSymbolicLink(dir.resolve("caxton"), launcher);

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
    assertThat(second.errorReader().readLine()).contains("is already running at 127.0.0.1:");

    // when it is killed, then the next one has its data
    server.destroyForcibly().waitFor();
    server = dev();
    assertThat(caxton("task", "list")).contains("first").contains("COMPLETED");

    // and the demos and benchmarks are there
    assertThat(caxton("demo", "hundred", "--list")).contains("commit-sent");
    assertThat(caxton("bench", "core", "--commands", "1000", "--json"))
        .contains("operations_per_second");

    // and Ctrl-C is an orderly end
    new ProcessBuilder("sh", "-c", "kill -INT " + server.pid()).start().waitFor();
    assertThat(server.waitFor(SECONDS_MAX, TimeUnit.SECONDS)).as("stopped by SIGINT").isTrue();
    assertThat(server.exitValue()).isZero();
    end();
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
      assertThat(process.waitFor())
          .as(() -> text + "\n" + process.errorReader().lines().toList())
          .isEqualTo(exitCode);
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
