package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "raise-level",
    description =
        "Ends an upgrade: the cluster begins to use what its new build brings, and the old build"
            + " cannot open its data any more.",
    footer = {
      "",
      "Every member must run, with a build that knows the level. It also rises by itself, a day"
          + " after the last node was upgraded (setting feature-level-raise-millis).",
      "",
      "Example:",
      "  caxton cluster status && caxton cluster raise-level"
    })
final class ClusterRaiseLevel extends ClientCommand {
  @Option(
      names = "--level",
      paramLabel = "N",
      description = "Not above this one (default: the highest that every member knows).")
  private int level;

  @Override
  public int run(CaxtonClient client) {
    int reached = join(client.cluster().raiseFeatureLevel(level));
    print(
        () -> Json.object("feature_level", reached),
        () -> "The cluster is at feature level " + reached + ".");
    return ExitCode.OK;
  }
}
