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
        "Completes a rolling upgrade by raising the feature level, which enables the new build's"
            + " features. Builds that lack that level can no longer open the data.",
    footer = {
      "",
      "Every member must be running a build that supports the level. By default, the level also"
          + " rises automatically one day after the last node is upgraded (setting"
          + " feature-level-raise-millis).",
      "",
      "Example:",
      "  caxton cluster status && caxton cluster raise-level"
    })
final class ClusterRaiseLevel extends ClientCommand {
  @Option(
      names = "--level",
      paramLabel = "N",
      description =
          "The highest feature level to raise the cluster to (default: the highest that every"
              + " member supports).")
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
