package io.caxton.client.cli.dead;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.task.TaskText;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dead",
    mixinStandardHelpOptions = true,
    description = {
      "Manages dead-lettered tasks and results that arrived late.",
      "A task is dead-lettered (state DEAD) when it runs out of attempts, fails permanently, or"
          + " exceeds its deadline, start timeout or total timeout. By default, it is kept for 7"
          + " days."
    },
    subcommands = {
      DeadCommand.ListAll.class,
      DeadCommand.Get.class,
      DeadRedrive.class,
      DeadPurge.class,
      DeadSettle.class
    })
public final class DeadCommand {
  @Command(
      name = "list",
      description = "Lists dead-lettered tasks with their last failure, in submission order.",
      footer = {"", "Example:", "  caxton dead list --queue reviews --json"})
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;

    @Option(
        names = "--queue",
        paramLabel = "NAME",
        description = "Include only tasks in this queue (default: all queues).")
    private String queue = "";

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "Include only tasks whose ids start with this prefix.")
    private String prefix = "";

    @Override
    public int run(CaxtonClient client) {
      ListTasksRequest.Builder request =
          ListTasksRequest.newBuilder()
              .setFilter(
                  TaskFilter.newBuilder()
                      .setQueue(queue)
                      .setIdPrefix(prefix)
                      .addAllLabels(list.labels()))
              .setRead(list.read());
      Pages.Items<Task> tasks =
          Pages.all(
              list.limit(),
              page -> join(client.deadTasks().list(request.setPage(page).build())),
              ListTasksResponse::getTasksList,
              ListTasksResponse::getNextPageToken);
      print(
          () -> tasks.object("tasks"),
          () -> tasks.items().isEmpty() ? "no dead tasks" : table(tasks.items()) + tasks.note());
      return ExitCode.OK;
    }

    private static Table table(List<Task> tasks) {
      Table table = new Table("ID", "QUEUE", ">ATTEMPTS", "CAUSE", "MESSAGE", "AGENT");
      for (Task task : tasks) {
        FailedAttempt last =
            task.getFailuresCount() == 0
                ? FailedAttempt.getDefaultInstance()
                : task.getFailures(task.getFailuresCount() - 1);
        table.row(
            task.getId(),
            task.getQueue(),
            task.getAttemptsCharged(),
            last.getCause(),
            last.getMessage(),
            last.getAgentId());
      }
      return table;
    }
  }

  @Command(
      name = "get",
      description = "Shows a dead-lettered task with its payload and up to 10 recent failures.")
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The task's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Task task = join(client.tasks().get(id));
      print(() -> ProtoJson.of(task), () -> TaskText.sheet(task));
      return ExitCode.OK;
    }
  }
}
