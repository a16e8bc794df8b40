package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.IssuedToken;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    description =
        "Creates an API token with all roles of an identity, and prints its secret. The cluster"
            + " stores only a hash, so the secret cannot be shown again.",
    footer = {
      "",
      "Example:",
      "  caxton token create billing-worker --ttl 90d --output worker.token"
    })
final class TokenCreate extends ClientCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The identity's name.")
  private String name;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Expire the token after this long, such as 90d (default: never).")
  private Duration ttl = Duration.ZERO;

  @Option(
      names = "--description",
      paramLabel = "TEXT",
      description = "A note about where the token is used.")
  private String description = "";

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "Write the secret to this file, which only you can read, instead of printing it.")
  private Path output;

  @Option(
      names = "--replace",
      description =
          "Replace an existing --output file atomically. Its old token stays valid until you revoke"
              + " it.")
  private boolean replace;

  @Override
  public int run(CaxtonClient client) throws IOException {
    requireFor("--replace", output != null, "--output");
    if (given("--ttl") && ttl.toSeconds() < 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--ttl must be at least 1s",
          "Omit --ttl for a token that never expires.");
    }
    IssuedToken issued = output == null ? issue(client) : issueToFile(client);
    Map<String, Object> object = ProtoJson.of(issued.token());
    String summary = "created " + issued + "; expires: " + IdentityText.expiry(issued.token());
    if (output == null) {
      object.put("secret", issued.secret());
      if (!connection.json()) {
        err().println(summary);
      }
    }
    print(() -> object, () -> output == null ? issued.secret() : summary);
    return ExitCode.OK;
  }

  private IssuedToken issue(CaxtonClient client) {
    return join(client.access().createToken(name, ttl, description));
  }

  /** The file is created first, so that an unusable path leaves no token behind. */
  private IssuedToken issueToFile(CaxtonClient client) throws IOException {
    if (Files.exists(output)
        && !(replace && Files.isRegularFile(output, LinkOption.NOFOLLOW_LINKS))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          output + " already exists",
          "Choose another path, or add --replace if it is a regular file.");
    }
    Path temporary =
        Files.createTempFile(output.toAbsolutePath().getParent().toRealPath(), ".token", null);
    try {
      IssuedToken issued = issue(client);
      Files.writeString(temporary, issued.secret() + "\n", StandardOpenOption.SYNC);
      Files.move(temporary, output, StandardCopyOption.ATOMIC_MOVE);
      return issued;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
