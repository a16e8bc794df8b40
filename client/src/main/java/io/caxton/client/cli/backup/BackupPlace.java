package io.caxton.client.cli.backup;

import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Where backups are: the same options everywhere. */
public final class BackupPlace {
  @Parameters(index = "0", paramLabel = "PLACE", description = "A folder, or s3://BUCKET/FOLDER.")
  private String place;

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:AWS_ENDPOINT_URL}",
      description =
          "Of a store that is not AWS's (default: $AWS_ENDPOINT_URL). Credentials are found as by"
              + " AWS's tools, such as in $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY.")
  private String endpoint;

  public Backups open() throws IOException {
    if (endpoint != null && !endpoint.matches("https?://[\\w.:\\[\\]-]+[\\w./-]*")) {
      throw new CommandFailure(
          ExitCode.USAGE, "--s3-endpoint is '" + endpoint + "'", "Give it as https://HOST:PORT.");
    }
    return Backups.at(place, Optional.ofNullable(endpoint).map(URI::create));
  }
}
