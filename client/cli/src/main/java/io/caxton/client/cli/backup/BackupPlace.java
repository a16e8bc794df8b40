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
  @Parameters(
      index = "0",
      paramLabel = "PLACE",
      description =
          "The location of the backups: a folder, or s3://BUCKET/FOLDER. Append ?addressing=virtual"
              + " or ?addressing=path to choose the S3 addressing style.")
  private String place;

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description =
          "The URL of an S3-compatible server (default: $AWS_ENDPOINT_URL_S3, $AWS_ENDPOINT_URL,"
              + " then the AWS profile). Region and credentials come from the standard AWS"
              + " settings: keys, profiles, roles or SSO.")
  private String endpoint;

  public Backups open() throws IOException {
    return Backups.at(place, endpoint());
  }

  public Optional<URI> endpoint() {
    if (endpoint != null && !endpoint.matches("https?://[\\w.:\\[\\]-]+[\\w./-]*")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--s3-endpoint is '" + endpoint + "'",
          "Give an HTTP or HTTPS URL, such as https://HOST:PORT.");
    }
    return Optional.ofNullable(endpoint).map(URI::create);
  }
}
