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
      "Removes queues with their defaults, their totals and all that has ended in them. One in"
          + " which tasks wait or run is refused: purge it, or let it finish.",
      "An empty queue without defaults goes by itself after a while."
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
      description = "All without a waiting or running task whose names start so.")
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
