package io.caxton.client.cli.queue;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Queue;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** What an operator does to a queue that is there. */
abstract class QueueSteer extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The queue's name.")
  private String name;

  abstract CompletableFuture<Queue> steer(CaxtonClient client, String queue);

  @Override
  public final int run(CaxtonClient client) {
    Queue queue = join(steer(client, name));
    print(() -> ProtoJson.of(queue), () -> QueueCommand.sheet(queue));
    return ExitCode.OK;
  }

  @Command(
      name = "pause",
      description = {
        "Stops giving a queue's tasks to agents until the queue is resumed.",
        "Running tasks continue, and the queue still accepts submissions."
      },
      footer = {"", "Example:", "  caxton queue pause reviews"})
  @Destructive
  static final class Pause extends QueueSteer {
    @Override
    CompletableFuture<Queue> steer(CaxtonClient client, String queue) {
      return client.queues().pause(queue);
    }
  }

  @Command(name = "resume", description = "Returns a paused or draining queue to normal operation.")
  static final class Resume extends QueueSteer {
    @Override
    CompletableFuture<Queue> steer(CaxtonClient client, String queue) {
      return client.queues().resume(queue);
    }
  }

  @Command(
      name = "drain",
      description =
          "Rejects new submissions to a queue until it is resumed. Existing tasks still run.")
  @Destructive
  static final class Drain extends QueueSteer {
    @Override
    CompletableFuture<Queue> steer(CaxtonClient client, String queue) {
      return client.queues().drain(queue);
    }
  }
}
