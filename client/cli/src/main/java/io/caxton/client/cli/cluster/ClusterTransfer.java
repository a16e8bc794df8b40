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
    description = "Hands leadership over, for example before the leader's machine is serviced.",
    footer = {"", "Example:", "  caxton cluster transfer n2"})
final class ClusterTransfer extends ClientCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      description = "To this one (default: to any other).")
  private String node;

  @Override
  public int run(CaxtonClient client) {
    String leader = join(client.cluster().transferLeadership(Optional.ofNullable(node)));
    print(() -> Json.object("leader", leader), () -> leader + " leads");
    return ExitCode.OK;
  }
}
