package io.caxton.client.cli.access;

import io.caxton.client.AccessControl;
import io.caxton.client.CaxtonClient;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.FleetRole;
import io.caxton.v1.RoleBinding;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Chooses between the fleet of the connection and all fleets. */
final class FleetScope {
  /** The roles as users type them. */
  enum Role {
    VIEWER,
    SUBMITTER,
    WORKER,
    APPROVER,
    ADMIN
  }

  @Option(
      names = "--all-fleets",
      description = "Apply to all fleets instead of the one that --fleet names.")
  private boolean all;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  boolean all() {
    if (all && command.commandLine().getParseResult().hasMatchedOption("--fleet")) {
      throw new CommandFailure(
          ExitCode.USAGE, "--fleet and --all-fleets cannot be combined", "Omit one of them.");
    }
    return all;
  }

  String fleet(CaxtonClient client) {
    return all() ? AccessControl.ALL_FLEETS : client.fleet().name();
  }

  List<RoleBinding> bind(List<Role> roles, CaxtonClient client) {
    return roles.stream()
        .map(
            role ->
                RoleBinding.newBuilder()
                    .setFleet(fleet(client))
                    .setRole(FleetRole.valueOf("FLEET_ROLE_" + role))
                    .build())
        .toList();
  }
}
