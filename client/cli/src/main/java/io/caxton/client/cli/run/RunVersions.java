package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Table;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListQueuesResponse;
import io.caxton.v1.Queue;
import io.caxton.v1.WorkerVersion;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "versions",
    description = {
      "Lists the versions of each function's workers, with the runs that are pinned to them.",
      "New runs start on the current version. The workers of another can stop once it has no runs."
    },
    footer = {"", "Example:", "  caxton run versions"})
final class RunVersions extends ClientCommand {
  @Override
  public int run(CaxtonClient client) {
    Table table = new Table("QUEUE", "VERSION", "CURRENT", ">WORKERS", ">UNFINISHED", ">DEAD");
    List<Object> rows = new ArrayList<>();
    ListQueuesRequest.Builder request = ListQueuesRequest.newBuilder();
    do {
      ListQueuesResponse page = join(client.queues().list(request.build()));
      for (Queue queue : page.getQueuesList()) {
        for (WorkerVersion version : queue.getVersionsList()) {
          if (!version.getName().isEmpty()
              && version.getWorkers() + version.getUnfinishedRuns() + version.getDeadRuns() > 0) {
            table.row(
                queue.getName(),
                version.getName(),
                version.getCurrent() ? "yes" : "",
                version.getWorkers(),
                version.getUnfinishedRuns(),
                version.getDeadRuns());
            rows.add(
                Json.object(
                    "queue",
                    queue.getName(),
                    "version",
                    version.getName(),
                    "current",
                    version.getCurrent(),
                    "workers",
                    version.getWorkers(),
                    "unfinished_runs",
                    version.getUnfinishedRuns(),
                    "dead_runs",
                    version.getDeadRuns()));
          }
        }
      }
      request.getPageBuilder().setToken(page.getNextPageToken());
    } while (!request.getPage().getToken().isEmpty());
    print(
        () -> Json.object("versions", rows),
        () -> rows.isEmpty() ? "no version has workers or runs" : table.toString());
    return ExitCode.OK;
  }
}
