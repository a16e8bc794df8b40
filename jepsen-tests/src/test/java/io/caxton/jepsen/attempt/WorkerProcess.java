package io.caxton.jepsen.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code bin/caxton agent run -- bash} in its own process group. Each payload is a script. */
record WorkerProcess(Process process, Path logFile) implements AutoCloseable {
  static WorkerProcess start(Path dir, Map<String, String> environment, List<String> options)
      throws IOException {
    // A test run in the background ignores SIGINT, which a user's terminal does not.
    List<String> command =
        new ArrayList<>(
            List.of(
                "setsid",
                "env",
                "--default-signal",
                "bash",
                launcher(dir).toString(),
                "agent",
                "run"));
    command.addAll(options);
    command.addAll(List.of("--", "bash"));
    Path log = Files.createTempFile(dir, "worker", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    builder.environment().put("CAXTON_JAVA", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    return new WorkerProcess(builder.start(), log);
  }

  /** Copies the real launcher into a tree whose only jar refers to this test's class path. */
  private static Path launcher(Path dir) throws IOException {
    Path launcher = dir.resolve("bin/caxton");
    if (Files.notExists(launcher)) {
      Files.createDirectories(launcher.getParent());
      Files.copy(Path.of(System.getProperty("caxton.home"), "bin/caxton"), launcher);
      Path lib = Files.createDirectories(dir.resolve("target/caxton/lib"));
      Manifest manifest = new Manifest();
      manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
      manifest
          .getMainAttributes()
          .putValue(
              "Class-Path",
              Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                  .map(entry -> Path.of(entry).toUri().toString())
                  .collect(Collectors.joining(" ")));
      new JarOutputStream(Files.newOutputStream(lib.resolve("all.jar")), manifest).close();
      Files.setLastModifiedTime(lib, FileTime.fromMillis(0));
      Files.createFile(lib.resolveSibling("built"));
      Files.createFile(lib.resolveSibling("trained-" + Runtime.version().feature()));
    }
    return launcher;
  }

  String log() throws IOException {
    return Files.readString(logFile, StandardCharsets.ISO_8859_1);
  }

  void awaitLog(String text) {
    AttemptTestBase.soon().untilAsserted(() -> assertThat(log()).contains(text));
  }

  /** Signals the whole process group, as a terminal does. */
  void signalGroup(String signal) throws IOException, InterruptedException {
    new ProcessBuilder("bash", "-c", "kill -" + signal + " -- -" + process.pid()).start().waitFor();
  }

  @Override
  public void close() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(30, TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
  }
}
