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
        "Rebuilds a local cluster from one node's data after a majority of the nodes is permanently"
            + " lost.",
    footer = {
      "",
      "Writes that the surviving node had not received are lost. Run the command without --yes"
          + " first to see what may be lost. For nodes on several machines, use 'caxton rescue'.",
      "",
      "Example:",
      "  caxton cluster rescue --yes --start && caxton cluster join n4"
    })
final class ClusterRescue extends LocalCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      description =
          "The id of the surviving node (default: the node that 'caxton inspect' recommends).")
  private String id;

  @Option(
      names = "--yes",
      description =
          "Perform the rescue, stopping the node if it is running. Without --yes, the command only"
              + " reports what may be lost and exits with code 2.")
  private boolean yes;

  @Option(
      names = "--copy",
      description =
          "Declare that --dir is a copy, so that the rescue is allowed while the original cluster"
              + " still exists.")
  private boolean copy;

  @Option(
      names = "--start",
      description = "Start the new cluster after the rescue. Takes effect only with --yes.")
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
            id + " is running, and its data can be inspected only while it is stopped",
            "Stop it with 'caxton cluster stop "
                + id
                + " --dir "
                + dir
                + "', or add --yes to stop and rescue it.");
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
        start
            ? "\nThe new cluster is running. Verify its data"
            : "\nNext: caxton cluster start --dir " + dir;
    print(
        () -> Map.of("node_id", id, "done", yes, "message", told),
        () -> told + (yes ? next + "; then add nodes with 'caxton cluster join NODE'." : ""));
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
                      "no node in " + dir + " has usable data",
                      "Run 'caxton inspect "
                          + dir
                          + "/*/data' to see why, or restore a backup with 'caxton backup"
                          + " restore'."));
    }
  }
}
