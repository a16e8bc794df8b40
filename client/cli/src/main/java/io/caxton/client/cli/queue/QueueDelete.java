package io.caxton.client.cli.queue;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.DeleteCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListQueuesResponse;
import io.caxton.v1.Queue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "delete",
    description = {
      "Deletes queues with their settings, counters, finished tasks and dead letters.",
      "A queue with pending or running tasks cannot be deleted. Let the tasks finish, or remove the"
          + " pending ones with 'caxton queue purge'. An empty queue without settings expires"
          + " automatically after the server's idle-queue-retention-millis (default: 7 days)."
    },
    footer = {
      "",
      "Examples:",
      "  caxton queue delete reviews",
      "  caxton queue delete --prefix run- --yes"
    })
final class QueueDelete extends DeleteCommand {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description =
          "Select queues whose names start with this prefix and that have no pending or running"
              + " tasks.")
  private String prefix = "";

  QueueDelete() {
    super("queue", "deleted");
  }

  @Override
  public boolean isFiltered() {
    return !prefix.isEmpty();
  }

  @Override
  public List<String> find(CaxtonClient client) {
    ListQueuesRequest.Builder request = ListQueuesRequest.newBuilder();
    return Pages.all(
            Integer.MAX_VALUE,
            page -> join(client.queues().list(request.setPage(page).build())),
            ListQueuesResponse::getQueuesList,
            ListQueuesResponse::getNextPageToken)
        .items()
        .stream()
        .filter(queue -> queue.getPendingTasks() + queue.getRunningTasks() == 0)
        .map(Queue::getName)
        .filter(name -> name.startsWith(prefix))
        .toList();
  }

  @Override
  public CompletableFuture<?> delete(CaxtonClient client, String name) {
    return client.queues().delete(name);
  }
}
