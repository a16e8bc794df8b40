package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Identity;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "update",
    description = "Changes an identity's operator status, certificate names or description.",
    footer = {"", "Example:", "  caxton identity update deploy --operator=false"})
final class IdentityUpdate extends ClientCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
  private String name;

  @Option(
      names = "--operator",
      paramLabel = "true|false",
      arity = "0..1",
      fallbackValue = "true",
      description = "Whether the identity is a cluster operator.")
  private Boolean operator;

  @Option(
      names = "--certificate-name",
      paramLabel = "NAME",
      description = "Add a client certificate's name. Repeat the option for more names.")
  private List<String> certificateNames = List.of();

  @Option(
      names = "--clear-certificate-names",
      description = "Remove the certificate names that the identity has now.")
  private boolean clear;

  @Option(names = "--description", paramLabel = "TEXT", description = "A note about the identity.")
  private String description;

  @Override
  public int run(CaxtonClient client) {
    if (operator == null && description == null && certificateNames.isEmpty() && !clear) {
      throw new CommandFailure(
          ExitCode.USAGE, "no change was given", "See: caxton identity update --help");
    }
    Identity identity = join(client.access().updateIdentity(name, this::change));
    print(() -> ProtoJson.of(identity), () -> IdentityText.sheet(identity));
    return ExitCode.OK;
  }

  private Identity.Builder change(Identity.Builder identity) {
    Optional.ofNullable(operator).ifPresent(identity::setOperator);
    Optional.ofNullable(description).ifPresent(identity::setDescription);
    if (clear) {
      identity.clearCertificateNames();
    }
    return identity.addAllCertificateNames(certificateNames);
  }
}
