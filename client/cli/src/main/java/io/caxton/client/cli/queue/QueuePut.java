package io.caxton.client.cli.queue;

import io.caxton.client.CaxtonClient;
import io.caxton.client.Queues;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Resets;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.Queue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "put",
    description = {
      "Creates a queue or replaces all its settings.",
      "Omitted settings return to their built-in values, and the output lists them. To change"
          + " single settings, use 'caxton queue update'."
    },
    footer = {"", "Example:", "  caxton queue put reviews --lease 2m --retention 1d --backoff 5s"})
final class QueuePut extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The queue's name.")
  private String name;

  @Mixin private QueueOptions options;

  @Override
  public int run(CaxtonClient client) {
    Queue wanted = options.applyTo(Queue.newBuilder().setName(name));
    Queue before =
        ifFound(client.queues().get(name, ListOptions.read(false)))
            .map(found -> Queues.settings(found.getQueue()))
            .orElse(wanted);
    Queue queue = join(client.queues().put(wanted));
    Resets resets = new Resets(before, queue);
    print(
        () -> resets.object(queue),
        () ->
            QueueCommand.sheet(queue)
                + resets.text(
                    "To change single settings and keep the others, use 'caxton queue update'."));
    return ExitCode.OK;
  }
}
