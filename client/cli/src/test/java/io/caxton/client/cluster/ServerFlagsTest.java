package io.caxton.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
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
  void shouldChangeOnlyTheHeapWhenGivenItsSize() throws Exception {
    assertThat(flags(Map.of("CAXTON_SERVER_HEAP", "960m")))
        .contains("-Xms448m", "-Xmx960m", "-Xmn160m", "-XX:+UseG1GC");
    assertThat(flags(Map.of("CAXTON_SERVER_HEAP", "4g"))).contains("-Xmx4096m", "-Xmn160m");
    assertThat(flags(Map.of("CAXTON_SERVER_HEAP", "240m"))).contains("-Xms112m", "-Xmn40m");
  }

  @Test
  void shouldFitTheHeapIntoTheMemoryThatJvmOptionsAllow() throws Exception {
    assertThat(flags(Map.of("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=536870912"))).contains("-Xmx224m");
    assertThat(flags(Map.of("CAXTON_OPTS", "-XX:MaxRAM=512m -XX:MaxRAMPercentage=50.0")))
        .contains("-Xmx256m");
    assertThat(root.resolve("errors")).content().doesNotContain("warning");
  }

  @Test
  void shouldWarnOfAHeapThatDoesNotFit() throws Exception {
    flags(Map.of("CAXTON_OPTS", "-XX:MaxRAM=1g -Xmx2g"));
    assertThat(root.resolve("errors")).content().contains("a heap of 2048 MiB", "the 1024 MiB");
  }

  @Test
  void shouldGiveWayToAnotherCollectorAndASmallerHeap() throws Exception {
    assertThat(flags(Map.of("CAXTON_OPTS", "-XX:+UseParallelGC -Xmx300m")))
        .contains("-XX:+UseParallelGC", "-Xms256m", "-Xmx300m")
        .doesNotContain("-XX:+UseG1GC");
  }

  @Test
  void shouldGiveCommandsTheCacheThatTheirJvmAccepts() throws Exception {
    flags("task", Map.of());
    Path cache = Files.createFile(root.toRealPath().resolve("target/caxton/cli-25.aot"));
    Files.setLastModifiedTime(cache.resolveSibling("lib"), FileTime.fromMillis(0));

    assertThat(flags("task", Map.of())).contains("-XX:AOTCache=" + cache);
    assertThat(flags("task", Map.of("CAXTON_OPTS", "-Xshare:off -XX:+UseG1GC")))
        .containsSubsequence("-XX:-UseSerialGC", "-XX:+UseG1GC")
        .noneMatch(flag -> flag.contains("AOT"));
  }

  private List<String> flags(Map<String, String> environment) throws Exception {
    return flags("server", environment);
  }

  /** Runs bin/caxton with a fake java that prints its arguments. */
  private List<String> flags(String command, Map<String, String> environment) throws Exception {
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
        new ProcessBuilder("bash", launcher.toString(), command)
            .redirectError(root.resolve("errors").toFile());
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
