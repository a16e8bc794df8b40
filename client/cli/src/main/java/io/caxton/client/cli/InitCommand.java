package io.caxton.client.cli;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a small project: an agent with a step, an approval and an effect, and its crash"
          + " test.",
      "It installs nothing and overwrites no file."
    },
    footer = {"", "Examples:", "  caxton init python", "  caxton init java refunds"})
final class InitCommand implements Callable<Integer> {
  enum Language {
    PYTHON,
    TYPESCRIPT,
    JAVA;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Project(
      List<String> files, List<String> demo, String test, String worker, String input) {}

  @Parameters(
      index = "0",
      paramLabel = "LANGUAGE",
      description = "One of ${COMPLETION-CANDIDATES}.")
  private Language language;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      description = "The project's folder (default: the current folder).")
  private Path dir = Path.of(".");

  @Option(names = "--json", description = "Print one JSON object, for scripts.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Project project = project();
    for (String file : project.files()) {
      if (Files.exists(dir.resolve(file), LinkOption.NOFOLLOW_LINKS)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            dir.resolve(file) + " already exists, so nothing was written",
            "Name another folder, as in: caxton init " + language + " my-agent");
      }
    }
    for (String file : project.files()) {
      Files.createDirectories(dir.resolve(file).toAbsolutePath().getParent());
      try (InputStream content =
          InitCommand.class.getResourceAsStream("/starter/" + language + '/' + file)) {
        Files.copy(content, dir.resolve(file));
      }
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? Json.of(
                    Json.object(
                        "files",
                        project.files(),
                        "test",
                        project.test(),
                        "worker",
                        project.worker()))
                : nextSteps(project));
    return ExitCode.OK;
  }

  private Project project() {
    return switch (language) {
      case PYTHON ->
          new Project(
              List.of("refunds.py", "demo.py", "test_refunds.py"),
              List.of("python demo.py"),
              "pytest test_refunds.py",
              "python refunds.py",
              "\"A7\"");
      case TYPESCRIPT ->
          new Project(
              List.of("refunds.mts", "worker.mts", "demo.mts", "refunds.test.mts"),
              List.of("npx tsx demo.mts"),
              "npx tsx --test refunds.test.mts",
              "npx tsx worker.mts",
              "\"A7\"");
      case JAVA ->
          new Project(
              List.of(
                  "pom.xml",
                  "src/main/java/example/RefundAgent.java",
                  "src/main/java/example/Shop.java",
                  "src/test/java/example/RefundCrashTest.java"),
              List.of(),
              "mvn test",
              "java --enable-native-access=ALL-UNNAMED -cp 'target/classes:target/dependency/*'"
                  + " example.RefundAgent 127.0.0.1:7001",
              "{\"order\":\"A7\"}");
    };
  }

  private String nextSteps(Project project) {
    List<String> commands = new ArrayList<>(project.demo());
    commands.add(project.test());
    // npm does not put a project's commands on the PATH.
    String caxton = System.getenv("npm_execpath") == null ? "caxton" : "npx --no caxton";
    return """
    Wrote %s in %s.

    With the SDK installed, try the agent and run its crash test there:
      %s
    To run the agent, start each of these in its own terminal:
      %s dev
      %s
    Then request a refund, and approve it in the web console:
      %s task submit '%s' --queue refund

    The quickstart explains each step: %s\
    """
        .formatted(
            String.join(", ", project.files()),
            dir.toAbsolutePath().normalize(),
            String.join("\n  ", commands),
            caxton,
            project.worker(),
            caxton,
            project.input(),
            Path.of(
                System.getenv().getOrDefault("CAXTON_HOME", ""), "docs/tutorial/quickstart.md"));
  }
}
