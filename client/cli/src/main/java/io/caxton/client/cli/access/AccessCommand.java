package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.DisableAccessResponse;
import io.caxton.v1.EnableAccessResponse;
import io.caxton.v1.GetAccessResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "access",
    mixinStandardHelpOptions = true,
    description = "Turns access control on or off for the whole cluster.",
    subcommands = {
      AccessCommand.Enable.class,
      AccessCommand.Disable.class,
      AccessCommand.Show.class
    })
public final class AccessCommand {
  @Command(
      name = "enable",
      description =
          "Requires credentials and a role for every request. Give running clients their tokens"
              + " first. To prevent a lockout, this command must run with an operator identity's"
              + " credentials.",
      footer = {
        "",
        "Examples:",
        "  caxton identity create admin --operator --role admin --all-fleets",
        "  caxton token create admin --output admin.token",
        "  caxton access enable --token-file admin.token"
      })
  static final class Enable extends ClientCommand {
    @Override
    public int run(CaxtonClient client) {

      if (!join(client.access().caller()).getIdentity().getOperator()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "enabling access control needs the token or certificate of an operator identity",
            "To create one and use it:\n"
                + "    caxton identity create admin --operator --role admin --all-fleets\n"
                + "    caxton token create admin --output admin.token\n"
                + "    caxton access enable --token-file admin.token");
      }
      EnableAccessResponse done = join(client.access().enable());
      print(() -> ProtoJson.of(done), () -> "access control is on");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "disable",
      description = "Turns access control off. Identities, tokens and the audit log are kept.",
      footer = {"", "Example:", "  caxton access disable --yes"})
  static final class Disable extends ClientCommand {
    @Option(names = "--yes", description = "Confirm the operation.")
    private boolean yes;

    @Override
    public int run(CaxtonClient client) {
      if (!yes) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "without access control, every client can use every fleet, and a cluster with TLS"
                + " accepts only clients that have a certificate",
            "Add --yes to confirm.");
      }
      DisableAccessResponse done = join(client.access().disable());
      print(() -> ProtoJson.of(done), () -> "access control is off");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "status",
      description = "Shows whether access control is on, and counts identities and tokens.",
      footer = {"", "Example:", "  caxton access status"})
  static final class Show extends ClientCommand {
    @Override
    public int run(CaxtonClient client) {
      GetAccessResponse status = join(client.access().status());
      print(
          () -> ProtoJson.of(status),
          () ->
              new Sheet()
                  .line("access control", status.getEnabled() ? "on" : "off")
                  .line("identities", status.getIdentities())
                  .line("tokens", status.getTokens()));
      return ExitCode.OK;
    }
  }
}
