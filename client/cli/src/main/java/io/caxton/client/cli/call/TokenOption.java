package io.caxton.client.cli.call;

import io.caxton.client.CaxtonClient;
import io.caxton.client.ClientBuilder;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/**
 * The API token of a command. No option takes the secret, which other users could see in the
 * process list.
 */
public final class TokenOption {
  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "Authenticate with the API token in this file (default: $CAXTON_TOKEN or"
              + " $CAXTON_TOKEN_FILE).")
  private Path file;

  ClientBuilder applyTo(ClientBuilder builder) {
    return file == null ? builder : builder.tokenFile(file);
  }

  /** Builds a client that has the token. */
  public CaxtonClient build(ClientBuilder builder) {
    try {
      return applyTo(builder).build();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, e.getMessage(), "Check --addresses, the token and the TLS options.");
    }
  }
}
