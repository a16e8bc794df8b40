package io.caxton.client.cli.queue;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.v1.PurgeQueueResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "purge",
    description = "Permanently deletes a queue's pending tasks. Running tasks continue.",
    footer = {
      "",
      "Tasks that are submitted during the purge are also deleted. Drain the queue first to reject"
          + " new submissions.",
      "",
      "Example:",
      "  caxton queue drain reviews && caxton queue purge reviews --yes"
    })
@Destructive
final class QueuePurge extends ClientCommand {
  private static final int BATCH = 1_000;

  @Parameters(paramLabel = "NAME", description = "The queue's name.")
  private String name;

  @Option(
      names = "--yes",
      description = "Confirm the permanent deletion of the pending tasks. Required.")
  private boolean yes;

  @Override
  public int run(CaxtonClient client) {
    if (!yes) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "purging permanently deletes the queue's pending tasks",
          "Add --yes to confirm.");
    }
    long total = 0;
    PurgeQueueResponse response;
    do {
      response = join(client.queues().purge(name, BATCH));
      total += response.getPurged();
    } while (response.getLeft() > 0);
    long purged = total;
    print(() -> Json.object("purged", purged), () -> purged + " purged");
    return ExitCode.OK;
  }
}
