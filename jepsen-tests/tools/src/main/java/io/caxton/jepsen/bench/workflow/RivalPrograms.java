package io.caxton.jepsen.bench.workflow;

import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Finds Node.js and PostgreSQL, and installs the other systems from npm and PyPI. */
final class RivalPrograms {
  private static final int NODE_MAJOR_MIN = 26;

  @Option(
      names = "--nodejs",
      paramLabel = "FILE",
      defaultValue = "node",
      description = "The Node.js binary, version 22 or later (default: node on the PATH).")
  private String node;

  @Option(
      names = "--postgres-bin",
      paramLabel = "DIR",
      description =
          "The directory with postgres and initdb (default: the output of pg_config --bindir).")
  private Path postgresBin;

  @Option(
      names = "--cache-dir",
      paramLabel = "DIR",
      description = "Where to install Restate and DBOS (default: ~/.cache/caxton/bench).")
  private Path cache = Path.of(System.getProperty("user.home"), ".cache", "caxton", "bench");

  /** Returns the directory of a package given as NAME@VERSION, after installing it if necessary. */
  Path install(String npmPackage) throws IOException {
    return install(npmPackage, npmPackage.substring(npmPackage.indexOf('/') + 1));
  }

  Path install(String npmPackage, String name) throws IOException {
    Path dir = cache.toAbsolutePath().resolve(name);
    Path marker = dir.resolve("installed");
    if (!Files.exists(marker)) {
      System.err.println("installing " + npmPackage + " in " + dir);
      Files.createDirectories(dir);
      Shell.Result result =
          Shell.attempt(
              "npm",
              "install",
              "--prefix",
              dir.toString(),
              "--save-exact",
              "--ignore-scripts",
              "--no-audit",
              "--no-fund",
              "--no-update-notifier",
              npmPackage);
      if (!result.ok()) {
        throw missing(
            "cannot install " + npmPackage + ": " + result.output(),
            "Install npm and check that it can reach its registry");
      }
      Files.writeString(marker, npmPackage);
    }
    return dir;
  }

  /** Returns a virtual environment that has the wheel and the other packages. */
  Path installPython(String name, String wheel, List<String> others) {
    Path dir = cache.toAbsolutePath().resolve(name);
    if (!Files.exists(dir.resolve("bin/pip"))) {
      System.err.println("installing " + wheel + " in " + dir);
      Shell.run("python3", "-m", "venv", dir.toString());
    }
    List<String> command =
        new ArrayList<>(List.of(dir + "/bin/pip", "install", "--disable-pip-version-check", wheel));
    command.addAll(others);
    Shell.run(command.toArray(String[]::new));
    return dir;
  }

  /** Returns the absolute path of a suitable Node.js. */
  String node() {
    Shell.Result result =
        Shell.attempt(
            node,
            "-p",
            "parseInt(process.versions.node) >= " + NODE_MAJOR_MIN + " ? process.execPath : ''");
    if (!result.ok() || !result.output().startsWith("/")) {
      throw missing(
          "Restate and DBOS are measured with Node.js "
              + NODE_MAJOR_MIN
              + " or later, but '"
              + node
              + "' is missing or older",
          "Install it (conda-forge: nodejs=" + NODE_MAJOR_MIN + ") and give --nodejs");
    }
    return result.output();
  }

  Path postgresBin() {
    Path bin =
        postgresBin != null
            ? postgresBin
            : Path.of(Shell.attempt("pg_config", "--bindir").output());
    if (!Files.isExecutable(bin.resolve("postgres"))
        || !Files.isExecutable(bin.resolve("initdb"))) {
      throw missing(
          "DBOS needs PostgreSQL, but postgres and initdb were not found",
          "Install it (Debian: apt-get install postgresql) or give --postgres-bin");
    }
    return bin.toAbsolutePath();
  }

  /** Starts one of the bundled scripts and waits until it listens on the first port. */
  LoggedProcess startWorker(TemporaryCluster place, String sdk, String script, int... ports)
      throws IOException, InterruptedException {
    return startScript(
        place,
        node(),
        install(sdk),
        List.of(script, "steps.mjs"),
        Arrays.stream(ports).mapToObj(Integer::toString).toList());
  }

  /** Copies bundled files to the directory, starts the first one and waits until it is ready. */
  LoggedProcess startScript(
      TemporaryCluster place,
      String interpreter,
      Path dir,
      List<String> files,
      List<String> arguments)
      throws IOException, InterruptedException {
    String script = files.getFirst();
    for (String file : files) {
      try (InputStream source = RivalPrograms.class.getResourceAsStream(file)) {
        Files.write(dir.resolve(file), source.readAllBytes());
      }
    }
    List<String> command = new ArrayList<>(List.of(interpreter, dir.resolve(script).toString()));
    command.addAll(arguments);
    ProcessBuilder builder = LoggedProcess.isolated(place, command);
    builder.environment().putAll(Map.of("NODE_ENV", "production", "RESTATE_LOGGING", "WARN"));
    LoggedProcess worker = LoggedProcess.start(place, script, builder);
    worker.awaitOutput("worker ready");
    return worker;
  }

  private static CommandFailure missing(String problem, String advice) {
    return new CommandFailure(
        ExitCode.USAGE, problem, advice + ". To measure only Caxton, give --systems caxton.");
  }
}
