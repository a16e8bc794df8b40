package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.NodeStatus;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.GetNodeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = "Shows each node's role, readiness and progress, as reported by that node.",
    footer = {
      "",
      "TERM is the Raft term, POSITION is the last cluster-wide revision that the node applied, and"
          + " LEVEL is the active feature level. Exits with code 4 if no leader is available."
    })
final class ClusterStatus extends ClientCommand {
  @Override
  public int run(CaxtonClient client) throws IOException {
    List<NodeStatus> statuses = withOtherMembers(client, ask(client));
    Optional<LocalCluster> local =
        connection.remote() ? Optional.empty() : LocalCluster.open(connection.dir());
    List<NodeStatus> current =
        statuses.stream().filter(status -> !isReplaced(status, statuses)).toList();
    Optional<GetNodeResponse> leader =
        Readiness.leader(current.stream().map(NodeStatus::view).flatMap(Optional::stream).toList());
    Table table =
        new Table(
            "NODE",
            "ROLE",
            "READY",
            ">TERM",
            ">POSITION",
            ">PID",
            ">UPTIME",
            ">MEMORY",
            ">LEVEL",
            "BUILD",
            "ADDRESS");
    List<Object> nodes = new ArrayList<>();
    for (NodeStatus status : statuses) {
      boolean replaced = !current.contains(status);
      nodes.add(object(status, replaced, local));
      row(status, replaced, local, table);
    }
    print(
        () -> {
          Map<String, Object> object = new LinkedHashMap<>();
          object.put("leader", leader.map(GetNodeResponse::getNodeId).orElse(""));
          object.put("nodes", nodes);
          return object;
        },
        () -> table + (leader.isPresent() ? upgrade(current) : noLeader(current)));
    return leader.isPresent() ? ExitCode.OK : ExitCode.UNAVAILABLE;
  }

  /**
   * Twice if nobody answers: on a busy machine this program's own start takes the time they have.
   */
  private static List<NodeStatus> ask(CaxtonClient client) {
    List<NodeStatus> first = join(client.cluster().status());
    return first.stream().anyMatch(status -> status.view().isPresent())
        ? first
        : join(client.cluster().status());
  }

  private static String noLeader(List<NodeStatus> statuses) {
    return "No leader is available. A majority of the nodes must be running and able to reach each"
        + " other."
        + statuses.stream()
            .flatMap(status -> status.view().stream())
            .filter(view -> view.getReady() && !view.getLeaderId().isEmpty())
            .findFirst()
            .map(
                view ->
                    " However, %s follows %s, which did not respond as the leader at %s. This command must reach each node directly, without a load balancer."
                        .formatted(
                            view.getNodeId(), view.getLeaderId(), view.getLeaderClientAddress()))
            .orElse("");
  }

  /** Those that answer name the members that nobody asked yet. */
  private static List<NodeStatus> withOtherMembers(CaxtonClient client, List<NodeStatus> statuses) {
    Set<String> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    Set<String> members = new LinkedHashSet<>();
    for (NodeStatus status : statuses) {
      addresses.add(status.address());
      status.view().ifPresent(view -> ids.add(view.getNodeId()));
    }
    statuses.stream()
        .flatMap(status -> status.view().stream())
        .flatMap(view -> view.getMembersList().stream())
        .filter(member -> !ids.contains(member.getNodeId()))
        .forEach(member -> members.add(member.getClientAddress()));
    members.removeAll(addresses);
    List<NodeStatus> all = new ArrayList<>(statuses);
    members.stream()
        .map(address -> client.cluster().node(address).status())
        .toList()
        .forEach(status -> all.add(join(status)));
    return all;
  }

  /** A rescue extends the key of the cluster that it replaces. */
  private static boolean isReplaced(NodeStatus status, List<NodeStatus> all) {
    String key = status.view().map(GetNodeResponse::getClusterKey).orElse("");
    return key.contains("/")
        && all.stream()
            .flatMap(other -> other.view().stream())
            .anyMatch(other -> other.getClusterKey().startsWith(key + "+"));
  }

  /** What is left to do after an upgrade of all nodes; "" if nothing is. */
  private static String upgrade(List<NodeStatus> statuses) {
    int level = 1;
    int known = Integer.MAX_VALUE;
    for (NodeStatus status : statuses) {
      level = Math.max(level, status.view().map(GetNodeResponse::getFeatureLevel).orElse(0));
      known = Math.min(known, status.view().map(GetNodeResponse::getFeatureLevelMax).orElse(0));
    }
    return known <= level
        ? ""
        : "All nodes support feature level "
            + known
            + ", but the cluster is at level "
            + level
            + ". Run 'caxton cluster raise-level' to complete the upgrade.";
  }

  private static Map<String, Object> object(
      NodeStatus status, boolean replaced, Optional<LocalCluster> local) {
    Map<String, Object> object = new LinkedHashMap<>();
    object.put("address", status.address());
    object.put("answers", status.view().isPresent());
    object.put("replaced", replaced);
    status.view().ifPresent(view -> object.putAll(ProtoJson.of(view)));
    if (status.view().isEmpty()) {
      node(status, local).ifPresent(node -> object.put("node_id", node.id()));
      status.failure().ifPresent(failure -> object.put("failure", failure.getMessage()));
    }
    return object;
  }

  private static void row(
      NodeStatus status, boolean replaced, Optional<LocalCluster> local, Table table)
      throws IOException {
    if (status.view().isPresent()) {
      GetNodeResponse view = status.view().get();
      table.row(
          view.getNodeId(),
          replaced ? "(replaced by a rescue)" : Names.of(view.getRole().getValueDescriptor()),
          view.getReady() ? "yes" : "no",
          view.getTerm(),
          view.getPosition(),
          view.getPid(),
          Text.millis(view.getUptimeMillis()),
          Text.bytes(view.getRssBytes()),
          Math.max(1, view.getFeatureLevel()),
          view.getBuild().isEmpty() ? view.getVersion() : view.getBuild(),
          status.address());
      return;
    }
    Optional<LocalNode> node = node(status, local);
    boolean runs = node.isPresent() && node.get().process().isPresent();
    table.row(
        node.map(LocalNode::id).orElse("?"),
        runs || node.isEmpty() ? "(no response)" : "(not running)",
        "no",
        "",
        "",
        runs ? node.get().process().map(p -> p.pid()).orElse(0L) : "",
        "",
        "",
        "",
        "",
        status.address());
  }

  private static Optional<LocalNode> node(NodeStatus status, Optional<LocalCluster> local) {
    return local.stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .filter(node -> node.place().clientAddress().equals(status.address()))
        .findFirst();
  }
}
