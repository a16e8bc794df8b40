package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "replace",
    description =
        "Replaces a node: adds a new node, waits for it to catch up, then removes the old node.",
    footer = {
      "",
      "Unless the cluster is local, first start the new node with 'caxton server --join' and give"
          + " its addresses with --at. It is safe to interrupt and repeat this command.",
      "",
      "Examples:",
      "  caxton cluster replace n1 n4",
      "  caxton cluster replace n1 n4 --at 10.0.0.4:7001/10.0.0.4:7101"
    })
final class ClusterReplace extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "OLD",
      description = "The id of the node to remove. The node does not need to be running.")
  private String old;

  @Parameters(
      index = "1",
      paramLabel = "NEW",
      description = "The new node's id, which this cluster must never have used.")
  private String id;

  @Option(
      names = "--at",
      paramLabel = "CLIENT/RAFT",
      description =
          "The new node's client and Raft addresses, as HOST:PORT/HOST:PORT. Not needed for a local"
              + " cluster.")
  private String at;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.class,
      description = "How long to wait for the new node to catch up (default: ${DEFAULT-VALUE}).")
  private Duration wait;

  @Override
  public int run(CaxtonClient client) throws IOException {
    Optional<LocalCluster> local =
        connection.remote() ? Optional.empty() : LocalCluster.open(connection.dir());
    check(
        new Members(client, System.nanoTime() + connection.timeout().toNanos(), () -> {}).all(),
        local);
    Optional<LocalNode> started =
        at == null ? Optional.of(start(local.orElseThrow())) : Optional.empty();
    if (started.isPresent()) {
      Files.writeString(note(started.get()), old);
    }
    String[] addresses =
        started
            .map(node -> node.place().clientAddress() + "/" + node.place().raftAddress())
            .orElse(at)
            .split("/");
    Members members =
        new Members(
            client,
            System.nanoTime() + wait.toNanos(),
            () -> started.ifPresent(ClusterJoin::requireAlive));
    err().println("1 of 2: " + id + " is catching up");
    members.add(
        NodeAddress.newBuilder()
            .setNodeId(id)
            .setClientAddress(addresses[0])
            .setRaftAddress(addresses[1])
            .setListener(true)
            .build());
    err().println("2 of 2: " + id + " is now a voter; removing " + old);
    List<NodeAddress> left = members.remove(old);
    if (local.isPresent()) {
      local.get().forget(old, connection.timeout());
    }
    print(
        () -> Json.object("members", left.stream().map(ProtoJson::of).toList()),
        () -> "the members are " + Members.names(left));
    return ExitCode.OK;
  }

  private void check(List<NodeAddress> members, Optional<LocalCluster> local) throws IOException {
    if (at == null ? local.isEmpty() : !at.matches("[^/]+/[^/]+")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--at is " + (at == null ? "missing" : "'" + at + "'"),
          "Give the new node's client and Raft addresses as HOST:PORT/HOST:PORT.");
    }
    if (!id.equals(old) && isRepeat(members, local)) {
      return;
    }
    if (members.stream().noneMatch(member -> member.getNodeId().equals(old))) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "there is no member '" + old + "'",
          "The members are " + Members.names(members) + ".");
    }
    if (!id.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,31}")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'" + id + "' is not a valid node id",
          "Use up to 32 letters, digits, dots, underscores or dashes, starting with a letter or"
              + " digit.");
    }
    if (id.equals(old)
        || members.stream()
            .anyMatch(member -> member.getNodeId().equals(id) && !member.getListener())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          id + " is already a member",
          "Choose a new id. If that node was added to replace "
              + old
              + ", finish with: caxton cluster remove "
              + old);
    }
  }

  /**
   * Whether the new node is a member by an earlier try. Its id alone does not tell: a slip in it
   * must not make the cluster smaller.
   */
  private boolean isRepeat(List<NodeAddress> members, Optional<LocalCluster> local)
      throws IOException {
    Optional<NodeAddress> member =
        members.stream().filter(one -> one.getNodeId().equals(id)).findFirst();
    if (member.isEmpty()) {
      return false;
    }
    if (at != null) {
      return at.equals(member.get().getClientAddress() + "/" + member.get().getRaftAddress());
    }
    Optional<Path> note =
        local.orElseThrow().find(id).map(ClusterReplace::note).filter(Files::exists);
    return note.isPresent() && Files.readString(note.get()).equals(old);
  }

  /** Has the id of the member whose place a local node takes. */
  private static Path note(LocalNode node) {
    return node.dataDir().resolveSibling("replaces");
  }

  private LocalNode start(LocalCluster cluster) throws IOException {
    if (cluster.find(id).isEmpty()) {
      return cluster.join(id);
    }
    LocalNode node = cluster.node(id);
    if (node.process().isEmpty()) {
      cluster.start(node);
    }
    return node;
  }
}
