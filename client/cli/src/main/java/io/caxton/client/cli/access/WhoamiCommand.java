package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.GetCallerResponse;
import picocli.CommandLine.Command;

@Command(
    name = "whoami",
    description = "Shows the identity and roles that your token or certificate gives you.",
    footer = {"", "Example:", "  caxton whoami --token-file worker.token"})
public final class WhoamiCommand extends ClientCommand {
  @Override
  public int run(CaxtonClient client) {
    GetCallerResponse caller = join(client.access().caller());
    Sheet sheet =
        caller.hasIdentity()
            ? IdentityText.sheet(caller.getIdentity())
            : new Sheet().line("identity", "(anonymous)");
    if (caller.hasToken()) {
      sheet
          .line("token id", caller.getToken().getId())
          .line("expires", IdentityText.expiry(caller.getToken()));
    }
    sheet.line("access control", caller.getAccessEnabled() ? "on" : "off");
    print(() -> ProtoJson.of(caller), () -> sheet);
    return ExitCode.OK;
  }
}
