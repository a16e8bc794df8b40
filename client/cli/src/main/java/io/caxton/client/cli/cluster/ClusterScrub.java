package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.GetScrubResponse;
import io.caxton.v1.NodeScrub;
import java.time.Duration;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "scrub",
    description =
        "Forces everything that has been deleted out of the tables, snapshots and log of every"
            + " node.",
    footer = {
      "",
      "The cluster keeps serving. Exits with code 0 only when every member is clean, and with code"
          + " 1 if the wait ends first. The scrub continues without this command, and a node that"
          + " is down does its part when it returns. Existing backups are not changed.",
      "",
      "Examples:",
      "  caxton cluster scrub",
      "  caxton cluster scrub --status --wait 1h"
    })
final class ClusterScrub extends ClientCommand {
  private static final long POLL_MILLIS = 500;

  @Option(names = "--status", description = "Report on the newest scrub instead of starting one.")
  private boolean status;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long to wait for all nodes (default: 10m, or no wait with --status).")
  private Duration wait;

  @Override
  public int run(CaxtonClient client) throws InterruptedException {
    long position = status ? 0 : join(client.cluster().scrub());
    Duration usual = status ? Duration.ZERO : Duration.ofMinutes(10);
    GetScrubResponse scrub = await(client, position, wait == null ? usual : wait);
    print(() -> ProtoJson.of(scrub), () -> text(scrub));
    return scrub.getComplete() ? ExitCode.OK : ExitCode.FAILED;
  }

  private GetScrubResponse await(CaxtonClient client, long position, Duration limit)
      throws InterruptedException {
    long began = System.nanoTime();
    String shown = "";
    while (true) {
      boolean last = Duration.ofNanos(System.nanoTime() - began).compareTo(limit) >= 0;
      String line;
      try {
        GetScrubResponse scrub = join(client.cluster().scrubProgress(position));
        if (scrub.getComplete() || last) {
          return scrub;
        }
        line = nodes(scrub, "; ");
      } catch (CaxtonException e) {
        if (last || (e.definite() && ExitCode.of(e) != ExitCode.UNAVAILABLE)) {
          throw e;
        }
        line = "Waiting for a leader.";
      }
      if (!line.equals(shown)) {
        err().println(line);
        err().flush();
        shown = line;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static String text(GetScrubResponse scrub) {
    return nodes(scrub, "\n")
        + (scrub.getComplete()
            ? "\nThe scrub is complete: no node's files have data that was deleted before position "
                + scrub.getPosition()
                + ".\nExisting backups are unchanged."
            : "\n"
                + "The scrub is NOT complete, and continues in the background. Follow it with"
                + " 'caxton cluster scrub --status --wait 1h'.");
  }

  private static String nodes(GetScrubResponse scrub, String separator) {
    return scrub.getNodesList().stream()
        .map(
            node ->
                node.getNodeId()
                    + ": "
                    + stage(node)
                    + (node.getObstacle().isEmpty() ? "" : " (" + node.getObstacle() + ")"))
        .collect(Collectors.joining(separator));
  }

  private static String stage(NodeScrub node) {
    return switch (node.getStage()) {
      case STAGE_UNREACHABLE -> "unreachable (start it, or remove it and wipe its disk)";
      case STAGE_CATCHING_UP -> "catching up";
      case STAGE_PREPARING -> "preparing";
      case STAGE_REWRITING ->
          "rewriting files"
              + (node.getRemainingBytes() == 0
                  ? ""
                  : ", " + Text.bytes(node.getRemainingBytes()) + " left");
      case STAGE_CLOSING_LOG -> "closing the log segment";
      case STAGE_DELETING -> "deleting old files";
      case STAGE_CLEAN -> "clean";
      case STAGE_UNSPECIFIED, UNRECOGNIZED -> "working";
    };
  }
}
