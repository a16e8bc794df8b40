package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A project outside the source tree builds upon what an install leaves in a repository. */
@Tag("slow")
class SampleProjectTest {
  /** Folder by artifact. */
  private static final Map<String, String> MODULES =
      Map.of(
          "caxton", ".",
          "caxton-bom", "client/bom",
          "proto", "proto",
          "state-machine", "state-machine",
          "raft-server", "raft-server",
          "client", "client",
          "testkit", "client/testkit");

  private final Path home = Path.of(System.getProperty("caxton.home"));
  private final String version = System.getProperty("caxton.version");

  /** It stays to be looked at. */
  private final Path work = Path.of("target/sample").toAbsolutePath();

  @Test
  void shouldPassItsTestsWithTheArtifactsOfThisBuild() throws Exception {
    // given
    delete(work);
    Path repository = Files.createDirectories(work.resolve("repository"));
    linkOthers(Path.of(System.getProperty("caxton.repository")), repository);
    for (Map.Entry<String, String> module : MODULES.entrySet()) {
      install(module.getKey(), home.resolve(module.getValue()), repository);
    }
    Path project = work.resolve("project");
    copy(home.resolve("docs/examples/java"), project);

    // when
    Path output = work.resolve("output");
    int exit = build(project, repository, output);

    // then
    assertThat(exit).as(Files.readString(output)).isZero();
    assertThat(project.resolve("target/surefire-reports/TEST-example.ReportAgentTest.xml"))
        .content()
        .contains("tests=\"1\"", "failures=\"0\"", "errors=\"0\"", "skipped=\"0\"");
  }

  private static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** What the machine has of others is used, not loaded again; ours stays out of it. */
  private static void linkOthers(Path from, Path to) throws IOException {
    Path group = Files.createDirectories(to.resolve("io"));
    link(from, to, "io");
    link(from.resolve("io"), group, "caxton");
  }

  private static void link(Path from, Path to, String except) throws IOException {
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.toList()) {
        if (!entry.endsWith(except)) {
          Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
        }
      }
    }
  }

  private void install(String artifact, Path module, Path repository) throws IOException {
    Path folder =
        Files.createDirectories(repository.resolve("io/caxton").resolve(artifact).resolve(version));
    String name = artifact + "-" + version;
    Files.copy(module.resolve("pom.xml"), folder.resolve(name + ".pom"));
    Path classes = module.resolve("target/classes");
    if (Files.exists(classes)) {
      String classifier = artifact.equals("raft-server") ? "-embedded" : "";
      pack(classes, folder.resolve(name + classifier + ".jar"));
    }
  }

  private static void pack(Path classes, Path jar) {
    int exit =
        ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(
                System.out,
                System.err,
                "--create",
                "--no-compress",
                "--file",
                jar.toString(),
                "-C",
                classes.toString(),
                ".");
    assertThat(exit).isZero();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path name = from.relativize(file);
        if (!name.startsWith("target")) {
          Files.createDirectories(to.resolve(name).getParent());
          Files.copy(file, to.resolve(name));
        }
      }
    }
  }

  private static int build(Path project, Path repository, Path output) throws Exception {
    ProcessBuilder maven =
        new ProcessBuilder(
                Path.of(System.getProperty("caxton.maven"), "bin", "mvn").toString(),
                "-B",
                "-Dmaven.repo.local=" + repository,
                "test")
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    return maven.start().waitFor();
  }
}
