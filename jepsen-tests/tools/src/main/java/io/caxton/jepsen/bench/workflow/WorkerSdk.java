package io.caxton.jepsen.bench.workflow;

import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Option;

/** Selects the language of the workers by the package of Caxton's SDK. */
final class WorkerSdk {
  /** Keep the versions equal to those in client/python/requirements-dev.txt. */
  private static final List<String> PYTHON_RIVAL = List.of("restate-sdk==1.5.5", "granian==2.8.10");

  @Option(
      names = "--sdk",
      paramLabel = "FILE",
      description =
          "Caxton's Python wheel or npm tarball, from bin/package. The workers of Caxton and"
              + " Restate then both use that language (default: Java for Caxton, Node.js for the"
              + " others).")
  private Path file;

  private Path dir;

  boolean isJava() {
    return file == null;
  }

  boolean isPython() {
    return !isJava() && file.toString().endsWith(".whl");
  }

  String language() {
    return isJava() ? "java" : isPython() ? "python" : "typescript";
  }

  /** Installs the package once for each content. */
  void install(RivalPrograms programs) throws IOException {
    if (isJava()) {
      return;
    }
    if (!Files.isRegularFile(file) || !(isPython() || file.toString().endsWith(".tgz"))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--sdk must be a .whl or .tgz file, but is '" + file + "'",
          "Build the packages with bin/package.");
    }
    String path = file.toAbsolutePath().toString();
    String name = language() + "-" + UUID.nameUUIDFromBytes(Files.readAllBytes(file));
    dir =
        isPython()
            ? programs.installPython(name, path, PYTHON_RIVAL)
            : programs.install(path, name);
  }

  /** Starts the bundled script of this name in the selected language. */
  LoggedProcess start(
      RivalPrograms programs, TemporaryCluster place, String script, List<String> arguments)
      throws IOException, InterruptedException {
    return isPython()
        ? programs.startScript(
            place,
            dir.resolve("bin/python").toString(),
            dir,
            List.of(script + "_worker.py", "steps.py"),
            arguments)
        : programs.startScript(
            place, programs.node(), dir, List.of(script + ".mjs", "steps.mjs"), arguments);
  }
}
