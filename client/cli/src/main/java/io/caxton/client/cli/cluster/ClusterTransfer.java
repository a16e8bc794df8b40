package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "transfer",
    description =
        "Transfers leadership to another node, for example before maintenance on the leader's"
            + " machine.",
    footer = {"", "Example:", "  caxton cluster transfer n2"})
final class ClusterTransfer extends ClientCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      description = "The id of the node that should become the leader (default: any other voter).")
  private String node;

  @Override
  public int run(CaxtonClient client) {
    String leader = join(client.cluster().transferLeadership(Optional.ofNullable(node)));
    print(() -> Json.object("leader", leader), () -> leader + " is the leader");
    return ExitCode.OK;
  }
}
