package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Identity;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    description = "Creates an identity for a person or a program.",
    footer = {
      "",
      "Examples:",
      "  caxton identity create billing-worker --role worker --fleet billing",
      "  caxton identity create admin --operator --role admin --all-fleets"
    })
final class IdentityCreate extends ClientCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
  private String name;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      split = ",",
      description =
          "The roles in the fleet, separated by commas: viewer, submitter, worker, approver or"
              + " admin.")
  private List<FleetScope.Role> roles = List.of();

  @Mixin private FleetScope scope;

  @Option(
      names = "--operator",
      description =
          "Let the identity manage identities, tokens, quotas and nodes. This includes no role in a"
              + " fleet.")
  private boolean operator;

  @Option(
      names = "--certificate-name",
      paramLabel = "NAME",
      description =
          "Authenticate a client certificate with this name as the identity. Repeat the option for"
              + " more names.")
  private List<String> certificateNames = List.of();

  @Option(names = "--description", paramLabel = "TEXT", description = "A note about the identity.")
  private String description = "";

  @Override
  public int run(CaxtonClient client) {
    requireFor("--all-fleets", !roles.isEmpty(), "--role");
    if (ifFound(client.access().getIdentity(name)).isPresent()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "identity '" + name + "' already exists",
          "Change it with 'caxton identity grant' or 'caxton identity update'.");
    }
    Identity wanted =
        Identity.newBuilder()
            .setName(name)
            .addAllRoles(scope.bind(roles, client))
            .setOperator(operator)
            .addAllCertificateNames(certificateNames)
            .setDescription(description)
            .build();
    Identity identity = join(client.access().putIdentity(wanted, 0));
    print(() -> ProtoJson.of(identity), () -> IdentityText.sheet(identity));
    return ExitCode.OK;
  }
}
