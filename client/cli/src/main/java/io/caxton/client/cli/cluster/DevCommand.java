package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.demo.Shop;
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
    description = "Runs one server in this terminal, and keeps its data.",
    footer = {
      "",
      "It listens on this machine only, on the ports where other commands look for it: 7001 for"
          + " clients, 7101, and 7201 for metrics; or on the next ones that are free, and says so.",
      "Ctrl-C ends it. The next start in the same folder finds its data again.",
      "",
      "Examples:",
      "  caxton dev",
      "  caxton dev --demo",
      "  caxton dev --dir /tmp/play --port 7050"
    })
public final class DevCommand implements Callable<Integer> {
  private static final int LAST_LINES = 5;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Where data and log are kept (default: .caxton here, or in the home folder if nothing"
              + " can be written here).")
  private Path dir;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The port for clients; that 100 above is Raft's, that 200 above for metrics (default: the"
              + " one of before, first 7001).")
  private Integer port;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "60s",
      converter = DurationConverter.class,
      description = "How long to wait until it serves (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(
      names = "--demo",
      description =
          "Let a small bookshop of agents work in it, some of it stuck on purpose, to be looked at"
              + " in the console. Its data goes to .caxton-demo unless --dir is given.")
  private boolean demo;

  @Option(names = "--json", description = "Print one JSON object when it serves, for scripts.")
  private boolean json;

  @Spec private CommandSpec spec;

  private volatile boolean stopping;

  @Override
  public Integer call() throws Exception {
    if (port != null) {
      Range.check("--port", port, 1, 65_335);
    }
    ForegroundNode server =
        ForegroundNode.take(folder(), port == null ? OptionalInt.empty() : OptionalInt.of(port));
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
      out.println(json ? Json.of(LocalCommand.describe(server.node())) : welcome);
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

  private Path folder() {
    if (dir != null) {
      return dir;
    }
    Path here = Path.of(demo ? ".caxton-demo" : ".caxton");
    boolean writable = Files.isWritable(Files.exists(here) ? here : Path.of(""));
    return writable ? here : Path.of(System.getProperty("user.home")).resolve(here);
  }

  private void awaitReady(ForegroundNode server) throws IOException {
    try (CaxtonClient client = LocalCommand.client(server.cluster())) {
      new Readiness(server.cluster(), client).awaitLeader(timeout);
    }
  }

  /** On Ctrl-C and its like, which is how this command is meant to end. */
  private void stop(ForegroundNode server) {
    stopping = true;
    try {
      if (server.stop()) {
        System.err.println("\nStopped. The data stays in " + server.cluster().dir() + ".");
        Runtime.getRuntime().halt(ExitCode.OK);
      }
    } catch (IOException e) {
      System.err.println("caxton: " + e.getMessage());
    }
  }

  private static CommandFailure ended(LocalNode node) {
    return new CommandFailure(
        ExitCode.FAILED,
        "the server ended by itself; its last words:\n" + node.lastWords(LAST_LINES),
        "The whole log is " + node.log() + ".");
  }
}
