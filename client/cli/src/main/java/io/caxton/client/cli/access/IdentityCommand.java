package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.DeleteIdentityResponse;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.ListIdentitiesRequest;
import io.caxton.v1.ListIdentitiesResponse;
import io.caxton.v1.RoleBinding;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "identity",
    mixinStandardHelpOptions = true,
    description = "Manages the identities of people and programs, and their roles.",
    subcommands = {
      IdentityCreate.class,
      IdentityCommand.GrantRoles.class,
      IdentityCommand.RevokeRoles.class,
      IdentityUpdate.class,
      IdentityCommand.Get.class,
      IdentityCommand.ListAll.class,
      IdentityCommand.Delete.class
    })
public final class IdentityCommand {
  @Command(
      name = "grant",
      description = "Gives an identity roles in a fleet.",
      footer = {"", "Example:", "  caxton identity grant finance approver --fleet billing"})
  static final class GrantRoles extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
    private String name;

    @Parameters(
        index = "1..*",
        arity = "1..*",
        split = ",",
        paramLabel = "ROLE",
        description = "One or more of viewer, submitter, worker, approver or admin.")
    private List<FleetScope.Role> roles;

    @Mixin private FleetScope scope;

    @Override
    public int run(CaxtonClient client) {
      List<RoleBinding> added = scope.bind(roles, client);
      Identity identity = join(client.access().updateIdentity(name, old -> old.addAllRoles(added)));
      print(() -> ProtoJson.of(identity), () -> IdentityText.sheet(identity));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "revoke",
      description = "Removes roles from an identity.",
      footer = {"", "Example:", "  caxton identity revoke finance approver --fleet billing"})
  @Destructive
  static final class RevokeRoles extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
    private String name;

    @Parameters(
        index = "1..*",
        arity = "1..*",
        split = ",",
        paramLabel = "ROLE",
        description = "One or more of viewer, submitter, worker, approver or admin.")
    private List<FleetScope.Role> roles;

    @Mixin private FleetScope scope;

    @Override
    protected Optional<String> fleetToName(CaxtonClient client) {
      return Optional.of(scope.fleet(client));
    }

    @Override
    public int run(CaxtonClient client) {
      List<RoleBinding> removed = scope.bind(roles, client);
      Identity old = join(client.access().getIdentity(name));
      for (RoleBinding role : removed) {
        if (!old.getRolesList().contains(role)) {
          throw new CommandFailure(
              ExitCode.NOT_FOUND,
              name + " was not granted the role " + IdentityText.role(role),
              "Check --fleet and --all-fleets. Its roles are: " + IdentityText.roles(old) + ".");
        }
      }
      FleetRole[] names = removed.stream().map(RoleBinding::getRole).toArray(FleetRole[]::new);
      Identity identity = join(client.access().revoke(name, scope.fleet(client), names));
      print(() -> ProtoJson.of(identity), () -> IdentityText.sheet(identity));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "get",
      description = "Shows an identity and its roles.",
      footer = {"", "Example:", "  caxton identity get finance"})
  static final class Get extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
    private String name;

    @Override
    public int run(CaxtonClient client) {
      Identity identity = join(client.access().getIdentity(name));
      print(() -> ProtoJson.of(identity), () -> IdentityText.sheet(identity));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "Lists the cluster's identities and their roles in all fleets.",
      footer = {"", "Example:", "  caxton identity list"})
  static final class ListAll extends ClientCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of results to list (default: 1000).")
    private int limit = 1_000;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      ListIdentitiesRequest.Builder request = ListIdentitiesRequest.newBuilder();
      Pages.Items<Identity> all =
          Pages.all(
              limit,
              page -> join(client.access().listIdentities(request.setPage(page).build())),
              ListIdentitiesResponse::getIdentitiesList,
              ListIdentitiesResponse::getNextPageToken);
      Table table = new Table("NAME", "ROLES", "DESCRIPTION");
      all.items()
          .forEach(one -> table.row(one.getName(), IdentityText.roles(one), one.getDescription()));
      print(
          () -> all.object("identities"),
          () -> table.isEmpty() ? "no identities" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = "Deletes an identity from the whole cluster and revokes its tokens.",
      footer = {"", "Example:", "  caxton identity delete billing-worker"})
  static final class Delete extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
    private String name;

    @Override
    public int run(CaxtonClient client) {
      DeleteIdentityResponse done = join(client.access().deleteIdentity(name));
      print(
          () -> ProtoJson.of(done),
          () -> name + " deleted, " + Text.plural(done.getRevokedTokens(), "token") + " revoked");
      return ExitCode.OK;
    }
  }
}
