package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.NodeAddress;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "add",
    description = {
      "Adds a node that was started with 'caxton server --join' on any machine.",
      "The node joins as a listener (non-voting member) and becomes a voter once it has caught up."
    },
    footer = {
      "",
      "It is safe to interrupt and repeat this command. A node that lost its disk must be added"
          + " under a new id.",
      "",
      "Example:",
      "  caxton cluster add n4 --client-address 10.0.0.4:7001 --raft-address 10.0.0.4:7101 \\",
      "    --addresses 10.0.0.2:7001"
    })
final class ClusterAdd extends ClientCommand {
  @Parameters(
      paramLabel = "NODE",
      description = "The --node-id that the new node was started with.")
  private String id;

  @Option(
      names = "--client-address",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The address at which clients and other nodes reach the new node's API.")
  private String clientAddress;

  @Option(
      names = "--raft-address",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The address at which other nodes reach the new node's Raft port.")
  private String raftAddress;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.class,
      description = "How long to wait for the new node to catch up (default: ${DEFAULT-VALUE}).")
  private Duration wait;

  @Override
  public int run(CaxtonClient client) {
    NodeAddress node =
        NodeAddress.newBuilder()
            .setNodeId(id)
            .setClientAddress(clientAddress)
            .setRaftAddress(raftAddress)
            .setListener(true)
            .build();
    List<NodeAddress> members =
        new Members(client, System.nanoTime() + wait.toNanos(), () -> {}).add(node);
    print(
        () -> Json.object("members", members.stream().map(ProtoJson::of).toList()),
        () -> id + " is now a voter; the members are " + Members.names(members));
    return ExitCode.OK;
  }
}
