package io.caxton.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerFlagsTest {
  private static final String ENDS = "-XX:+ExitOnOutOfMemoryError";

  @TempDir Path root;

  @Test
  void shouldEndEveryServerThatRunsOutOfMemory() throws Exception {
    assertThat(JavaProgram.server(List.of())).contains(ENDS);
    assertThat(flags(Map.of())).contains(ENDS, "-XX:+UseG1GC");
    assertThat(flags(Map.of("CAXTON_SERVER_OPTS", "-Xmx2g"))).contains(ENDS, "-Xmx2g");
  }

  @Test
  void shouldGiveWayToAnotherCollectorAndASmallerHeap() throws Exception {
    assertThat(flags(Map.of("CAXTON_OPTS", "-XX:+UseParallelGC -Xmx300m")))
        .contains("-XX:+UseParallelGC", "-Xms256m", "-Xmx300m")
        .doesNotContain("-XX:+UseG1GC");
  }

  /** Those that bin/caxton gives a server, told by a java that only says what it was given. */
  private List<String> flags(Map<String, String> environment) throws Exception {
    Path launcher = root.resolve("bin/caxton");
    if (Files.notExists(launcher)) {
      Files.createDirectories(root.resolve("target/caxton/lib"));
      Files.createFile(root.resolve("target/caxton/built"));
      Files.createDirectories(launcher.getParent());
      Files.copy(Path.of(System.getProperty("caxton.home"), "bin", "caxton"), launcher);
      Files.createDirectories(root.resolve("jdk/bin"));
      Files.writeString(root.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
      script(root.resolve("jdk/bin/java"), "printf '%s\\n' \"$@\"");
      script(root.resolve("jdk/bin/javac"), "");
    }
    ProcessBuilder builder =
        new ProcessBuilder("bash", launcher.toString(), "server").redirectError(Redirect.DISCARD);
    builder.environment().keySet().removeIf(name -> name.startsWith("CAXTON_"));
    builder.environment().put("CAXTON_JAVA", root.resolve("jdk").toString());
    builder.environment().put("CAXTON_BUILD", "never");
    builder.environment().putAll(environment);
    Process process = builder.start();
    String given = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    return given.lines().toList();
  }

  private static void script(Path path, String line) throws IOException {
    Files.writeString(path, "#!/bin/sh\n" + line + "\n");
    File file = path.toFile();
    assertThat(file.setExecutable(true)).isTrue();
  }
}
