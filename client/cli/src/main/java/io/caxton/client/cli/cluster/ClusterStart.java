package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.v1.GetNodeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "start",
    description =
        "Starts a local cluster in the background, or its stopped nodes, and waits for a leader.",
    footer = {
      "",
      "The first start creates a cluster in --dir. Later starts reuse its data.",
      "",
      "Examples:",
      "  caxton cluster start",
      "  caxton cluster start --dir /tmp/c --nodes 5 --base-port 7001 --set"
          + " write-timeout-millis=500"
    })
final class ClusterStart extends LocalCommand {
  private static final int NODES_MAX = 9;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes in a new cluster, 1 to 9 (default: 3).")
  private Integer nodes;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "The first node's client port. Further nodes use the next ports. A node's Raft port is"
              + " 100 higher and its admin port 200 higher (default: free ports, saved for later"
              + " starts). Stop an existing cluster before changing its ports.")
  private Integer basePort;

  @Option(
      names = "--set",
      paramLabel = "SETTING=VALUE",
      description =
          "Apply a server setting to every node and save it for later starts. Repeat the option for"
              + " several settings. Stop an existing cluster first. 'caxton server --help' lists"
              + " the settings.")
  private Map<String, String> settings = Map.of();

  @Option(
      names = "--bootstrap",
      description = "Start an empty cluster in a folder whose nodes have all lost their data.")
  private boolean bootstrap;

  @Override
  public Integer call() throws IOException {
    long began = System.nanoTime();
    LocalCluster cluster = openOrCreate();
    List<LocalNode> started = cluster.startAll();
    GetNodeResponse leader;
    try (CaxtonClient client = client(cluster)) {
      leader = new Readiness(cluster, client).awaitLeader(timeout);
    }
    long millis = (System.nanoTime() - began) / 1_000_000;
    List<Object> described = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      described.add(describe(node));
    }
    print(
        () -> {
          Map<String, Object> object = new LinkedHashMap<>();
          object.put("dir", cluster.dir().toString());
          object.put("leader", leader.getNodeId());
          object.put("addresses", cluster.addresses());
          object.put("started", started.stream().map(LocalNode::id).toList());
          object.put("millis", millis);
          object.put("nodes", described);
          return object;
        },
        () -> text(cluster, started, leader, millis));
    return ExitCode.OK;
  }

  private String text(
      LocalCluster cluster, List<LocalNode> started, GetNodeResponse leader, long millis) {
    String which = dir.toString().equals(".caxton") ? "" : " --dir " + dir;
    return (started.isEmpty()
            ? "All servers are already running; " + leader.getNodeId() + " is the leader."
            : Text.plural(started.size(), "server")
                + " started in "
                + Text.millis(millis)
                + "; "
                + leader.getNodeId()
                + " is the leader.")
        + "\nAddresses: "
        + String.join(",", cluster.addresses())
        + "\nConsole: http://"
        + cluster.nodes().getFirst().place().adminAddress()
        + "/\nNext: caxton task submit hello"
        + which
        + "; caxton cluster status"
        + which
        + "; caxton cluster stop"
        + which;
  }

  private LocalCluster openOrCreate() throws IOException {
    Optional<LocalCluster> existing = LocalCluster.open(dir);
    if (basePort != null) {
      Range.check("--base-port", basePort, 1, 65_300);
    }
    OptionalInt ports = basePort == null ? OptionalInt.empty() : OptionalInt.of(basePort);
    if (existing.isPresent() && bootstrap) {
      existing.get().beginAnew();
    }
    boolean asked = nodes != null || basePort != null || !settings.isEmpty();
    if (existing.isPresent() && (!asked || existing.get().isFormed())) {
      requireCount(existing.get());
      existing.get().change(ports, merged(existing.get().options()));
      return existing.get();
    }
    int count = nodes == null ? 3 : nodes;
    Range.check("--nodes", count, 1, NODES_MAX);
    return LocalCluster.create(dir, count, ports, false, merged(List.of()));
  }

  private void requireCount(LocalCluster cluster) {
    int has = cluster.nodes().size();
    if (nodes != null && nodes != has) {
      throw new CommandFailure(
          ExitCode.USAGE,
          dir + " already has a cluster of " + Text.plural(has, "node"),
          "Resize it with 'caxton cluster join NODE' or 'caxton cluster remove NODE', or choose"
              + " another folder with --dir.");
    }
  }

  /** What is set anew takes the place of what the folder remembers. */
  private List<String> merged(List<String> remembered) {
    List<String> options = new ArrayList<>(remembered);
    settings.forEach(
        (name, value) -> {
          String prefix = "--" + name + "=";
          if (options.stream().noneMatch(option -> option.startsWith(prefix))) {
            options.add(prefix);
          }
          options.replaceAll(option -> option.startsWith(prefix) ? prefix + value : option);
        });
    return options;
  }
}
