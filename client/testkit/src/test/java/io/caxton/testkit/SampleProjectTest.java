package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Builds and runs copies of the projects in docs/examples against the artifacts of this build. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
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

  /** Kept after the test, for inspection. */
  private final Path work = Path.of("target/sample").toAbsolutePath();

  private final Path repository = work.resolve("repository");

  @BeforeAll
  void installThisBuild() throws IOException {
    delete(work);
    linkOthers(Path.of(System.getProperty("caxton.repository")), repository);
    for (Map.Entry<String, String> module : MODULES.entrySet()) {
      install(module.getKey(), home.resolve(module.getValue()), repository);
    }
  }

  @Test
  void shouldPassItsTestsWithTheArtifactsOfThisBuild() throws Exception {
    test("java", Map.of("ReportAgentTest", 1, "SubmitReportTest", 1, "TrialTest", 3));
  }

  @Test
  void shouldRunTheAgentsOfTheGuides() throws Exception {
    test(
        "guides",
        Map.of(
            "StatefulAgentsTest",
            4,
            "TaskAgentsTest",
            9,
            "RefundDeskTest",
            3,
            "ShopWorkflowsTest",
            5));
  }

  @Test
  void shouldRecoverTheTutorialAgentAfterAKill() throws Exception {
    Path project = test("tutorial", Map.of("RefundCrashTest", 1));
    try (TestCluster caxton = TestCluster.start()) {
      CaxtonClient client = caxton.client();
      String refund = submit(client, "refund", "{\"order\":\"A7\"}");
      runAndKill(
          project,
          "RefundAgent",
          caxton,
          () -> RunTestBase.soon().until(() -> !questions(client).isEmpty()));
      client.questions().answer(questions(client).getFirst().getId(), "yes", "support").join();
      assertThat(
              runAndKill(
                  project, "RefundAgent", caxton, () -> expect(client, refund, "\"receipt-A7\"")))
          .containsOnlyOnce("Paying 900 cents")
          .doesNotContain("Loading");
    }
  }

  @Test
  void shouldWorkWithTheOlderGsonThatAnotherLibraryBrings() throws Exception {
    Path project = work.resolve("older-gson");
    copy(home.resolve("docs/examples/tutorial"), project);
    Path pom = project.resolve("pom.xml");
    String gson =
        "<dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId>"
            + "<version>2.10.1</version></dependency>";
    Files.writeString(pom, Files.readString(pom).replaceFirst("<dependencies>", "$0" + gson));

    test(project, Map.of("RefundCrashTest", 1));

    assertThat(project.resolve("target/dependency/gson-2.10.1.jar")).exists();
  }

  private static String submit(CaxtonClient client, String queue, String payload) {
    return client.tasks().submit(RunTestBase.task(queue, payload).build()).join().getTaskId();
  }

  private static void expect(CaxtonClient client, String id, String result) {
    assertThat(client.tasks().await(id, Duration.ofSeconds(60)).join().getResult().toStringUtf8())
        .isEqualTo(result);
  }

  private static List<Question> questions(CaxtonClient client) {
    return client
        .questions()
        .list(ListQuestionsRequest.getDefaultInstance())
        .join()
        .getQuestionsList();
  }

  /** Starts an agent as the tutorials do, kills it after the action, and returns its output. */
  private static String runAndKill(Path project, String name, TestCluster caxton, Runnable action)
      throws Exception {
    Path output = Files.createTempFile(project, name, ".log");
    Process agent =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                "target/classes:target/dependency/*",
                "example." + name,
                caxton.address())
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      action.run();
    } finally {
      agent.destroyForcibly().waitFor();
    }
    return Files.readString(output);
  }

  private Path test(String name, Map<String, Integer> testsByClass) throws Exception {
    Path project = work.resolve(name);
    copy(home.resolve("docs/examples").resolve(name), project);
    return test(project, testsByClass);
  }

  private Path test(Path project, Map<String, Integer> testsByClass) throws Exception {
    Path output = project.resolve("output");

    int exit = build(project, repository, output);

    assertThat(exit).as(Files.readString(output)).isZero();
    testsByClass.forEach(
        (test, count) ->
            assertThat(project.resolve("target/surefire-reports/TEST-example." + test + ".xml"))
                .content()
                .contains(
                    "tests=\"" + count + "\"", "failures=\"0\"", "errors=\"0\"", "skipped=\"0\""));
    return project;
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
    maven.environment().merge("JAVA_TOOL_OPTIONS", " -XX:TieredStopAtLevel=1", String::concat);
    return maven.start().waitFor();
  }
}
