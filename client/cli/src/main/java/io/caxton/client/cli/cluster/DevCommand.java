package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.demo.RefundAgent;
import io.caxton.client.cli.demo.Shop;
import io.caxton.client.cluster.Folders;
import io.caxton.client.cluster.ForegroundNode;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Range;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "dev",
    mixinStandardHelpOptions = true,
    description = "Runs a single-node cluster in this terminal, for development.",
    footer = {
      "",
      "The node listens on 127.0.0.1 only: port 7001 for clients, 7101 for Raft, and 7201 for the"
          + " console and metrics. If those ports are in use at the first start, it picks the next"
          + " free ports and prints its address.",
      "Press Ctrl-C to stop the node. The next start in the same folder reuses its data.",
      "",
      "Examples:",
      "  caxton dev",
      "  caxton dev --demo",
      "  caxton dev --test-mode --port 0 --json",
      "  caxton dev --dir /tmp/play --port 7050"
    })
public final class DevCommand implements Callable<Integer> {
  private static final int LAST_LINES = 5;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The folder for the node's data and log (default: .caxton, or ~/.caxton if the current"
              + " folder is not writable).")
  private Path dir;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The client port. The Raft port is 100 higher, and the port for the console and metrics"
              + " is 200 higher (default: the port of the previous start, or 7001).")
  private Integer port;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "60s",
      converter = DurationConverter.class,
      description = "How long to wait for the node to become ready (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(
      names = "--demo",
      description =
          "Run a sample bookshop workload to explore in the web console, including some"
              + " deliberately stuck tasks. Its data goes to .caxton-demo unless --dir is given.")
  private boolean demo;

  @Option(
      names = "--test-mode",
      description =
          "Run a disposable server whose clock clients can advance, as with 'caxton cluster"
              + " advance-clock 30d'. It starts empty in a temporary folder (inside --dir, if"
              + " given) that is deleted when it stops. Add --port 0 to use any free ports.")
  private boolean testMode;

  @Option(
      names = "--json",
      description = "Print one JSON object when the node is ready, for scripts.")
  private boolean json;

  @Spec private CommandSpec spec;

  private volatile boolean stopping;

  @Override
  public Integer call() throws Exception {
    if (port != null) {
      Range.check("--port", port, testMode ? 0 : 1, 65_335);
    }
    ForegroundNode server = server();
    Optional<Shop> shop = Optional.empty();
    Thread hook = new Thread(() -> stop(server), "caxton-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      server.start();
      awaitReady(server);
      if (demo) {
        shop = Optional.of(new Shop(server.node().place().clientAddress()));
        shop.get().start();
      }
      PrintWriter out = spec.commandLine().getOut();
      Welcome welcome = new Welcome(server.node(), server.cluster().dir(), System.getenv());
      out.println(
          json
              ? Json.of(LocalCommand.describe(server.node()))
              : testMode ? welcome.inTestMode() : welcome);
      if (demo && !json) {
        out.printf(
            "%nFollow a refund agent through a crash and an approval (its model is scripted):%n "
                + " http://%s/#/task?id=%s%n",
            server.node().place().adminAddress(), RefundAgent.CRASHING_RUN);
      }
      out.flush();
      server.awaitEnd();
      if (stopping) {
        hook.join();
      }
      throw ended(server.node());
    } finally {
      shop.ifPresent(Shop::close);
      server.stop();
    }
  }

  private ForegroundNode server() throws IOException {
    OptionalInt wanted = port == null ? OptionalInt.empty() : OptionalInt.of(port);
    return testMode
        ? ForegroundNode.forTest(
            dir == null ? Path.of(System.getProperty("java.io.tmpdir")) : dir, wanted)
        : ForegroundNode.take(folder(), wanted);
  }

  private Path folder() {
    if (dir != null) {
      return dir;
    }
    Path here = Path.of(demo ? ".caxton-demo" : ".caxton");
    boolean writable = Files.isWritable(Files.exists(here) ? here : Path.of(""));
    return writable ? here : Path.of(System.getProperty("user.home")).resolve(here);
  }

  private void awaitReady(ForegroundNode server) throws IOException {
    try (CaxtonClient client =
        CaxtonClient.builder()
            .environment(Map.of())
            .addresses(server.cluster().addresses())
            .build()) {
      new Readiness(server.cluster(), client).awaitLeader(timeout);
    }
  }

  /** On Ctrl-C and its like, which is how this command is meant to end. */
  private void stop(ForegroundNode server) {
    stopping = true;
    try {
      if (server.stop()) {
        if (testMode) {
          Folders.delete(server.cluster().dir());
        }
        System.err.println(
            testMode
                ? "\nStopped. The test data was deleted."
                : "\nStopped. The data stays in " + server.cluster().dir() + ".");
        Runtime.getRuntime().halt(ExitCode.OK);
      }
    } catch (IOException e) {
      System.err.println("caxton: " + e.getMessage());
    }
  }

  private static CommandFailure ended(LocalNode node) {
    return new CommandFailure(
        ExitCode.FAILED,
        "the server exited unexpectedly. Its log ends with:\n" + node.lastWords(LAST_LINES),
        "The full log is in " + node.log() + ".");
  }
}
