package io.caxton.client.cli.cluster;

import com.google.gson.JsonParser;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cluster.JavaProgram;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "rescue",
    description =
        "Founds a new cluster from the data of one node, when most of the cluster is gone for"
            + " good.",
    footer = {
      "",
      "Says first what may be lost. For servers on several machines there is 'caxton rescue'.",
      "",
      "Example:",
      "  caxton cluster rescue --yes --start && caxton cluster join n4"
    })
final class ClusterRescue extends LocalCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      description = "The one whose data is left (default: the best, as 'caxton inspect' finds).")
  private String id;

  @Option(
      names = "--yes",
      description = "Do it: stops the node if it runs. Without this it only says what is lost.")
  private boolean yes;

  @Option(
      names = "--copy",
      description = "The folder is a copy; its cluster may live on beside the new one.")
  private boolean copy;

  @Option(names = "--start", description = "With --yes: start the new cluster, too.")
  private boolean start;

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = cluster();
    if (id == null) {
      id = best(cluster);
    }
    LocalNode node = cluster.node(id);
    // Before the node is stopped: a slip must not take it from a cluster that works.
    if (!copy) {
      cluster.requireMajorityLost();
    }
    if (node.process().isPresent()) {
      if (!yes) {
        throw new CommandFailure(
            ExitCode.USAGE,
            id + " runs; what it has can be told only when it does not",
            "Stop it with 'caxton cluster stop " + id + " --dir " + dir + "', or say --yes.");
      }
      node.stop(timeout);
    }
    String told = cluster.rescue(node, yes, copy);
    if (yes && start) {
      cluster.startAll();
      try (CaxtonClient client = client(cluster)) {
        new Readiness(cluster, client).awaitLeader(timeout);
      }
    }
    String next =
        start ? "\nIt was started, and serves" : "\nNext: caxton cluster start --dir " + dir;
    print(
        () -> Map.of("node_id", id, "done", yes, "message", told),
        () -> told + (yes ? next + "; then add others with 'caxton cluster join NODE'" : ""));
    return yes ? ExitCode.OK : ExitCode.USAGE;
  }

  private String best(LocalCluster cluster) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("inspect", "--json"));
    cluster.nodes().forEach(node -> arguments.add(node.dataDir().toString()));
    Process inspect =
        new ProcessBuilder(JavaProgram.server(arguments))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader said = inspect.inputReader(StandardCharsets.UTF_8)) {
      return said.lines()
          .filter(line -> line.startsWith("{"))
          .map(line -> JsonParser.parseString(line).getAsJsonObject().get("best").getAsString())
          .filter(best -> !best.isEmpty())
          .findFirst()
          .orElseThrow(
              () ->
                  new CommandFailure(
                      ExitCode.FAILED,
                      "no node in " + dir + " has data to go on from",
                      "'caxton inspect "
                          + dir
                          + "/*/data' says why; 'caxton backup restore' may help."));
    }
  }
}
