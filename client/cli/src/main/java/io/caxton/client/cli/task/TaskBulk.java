package io.caxton.client.cli.task;

import io.caxton.client.BulkResult;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Progress;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.Page;
import io.caxton.v1.RefusedTask;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "bulk",
    mixinStandardHelpOptions = true,
    description = {
      "Cancels, deletes, resubmits or reprioritizes all tasks that match a filter.",
      "Without --yes, these commands only show the number of matching tasks and some examples."
          + " Changes are applied in batches of 1000 and are not atomic. If a command is"
          + " interrupted, run it again to process the remaining tasks."
    },
    subcommands = {
      TaskBulk.Cancel.class,
      TaskBulk.Purge.class,
      TaskBulk.Redrive.class,
      TaskBulk.Priority.class
    })
final class TaskBulk {
  private static final int EXAMPLES = 10;

  /** What these commands and {@link RunChanges} have in common. */
  @Destructive
  abstract static class Change extends ClientCommand {
    @Mixin private TaskCommand.TaskFilterOptions filter;

    @Option(
        names = "--label",
        paramLabel = "KEY=VALUE",
        description =
            "Include only tasks with this label. Repeat the option to require several labels.")
    private Map<String, String> labels = Map.of();

    @Option(
        names = "--yes",
        description = "Apply the change. Without --yes, a filter only previews the matching tasks.")
    private boolean yes;

    private final TaskChange change;
    private final String done;

    /**
     * @param done what has then happened to the tasks
     */
    Change(TaskChange change, String done) {
      this.change = change;
      this.done = done;
    }

    /** Adds the subcommand's own options. */
    void complete(CaxtonClient client, ChangeTasksRequest.Builder request) {}

    boolean applies(boolean confirmed) {
      return confirmed;
    }

    @Override
    public final int run(CaxtonClient client) {
      ChangeTasksRequest.Builder chosen =
          ChangeTasksRequest.newBuilder()
              .setFilter(filter.filter(Names.labels(labels)))
              .setChange(change);
      complete(client, chosen);
      if (chosen.getFilter().equals(TaskFilter.getDefaultInstance())) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "a bulk change requires at least one filter option",
            "Select tasks with --queue, --state, --prefix, --label, --agent or --older-than.");
      }
      ChangeTasksRequest request = chosen.build();
      ChangeTasksResponse preview =
          join(
              client
                  .tasks()
                  .change(
                      request.toBuilder()
                          .setPreview(true)
                          .setPage(Page.newBuilder().setSize(EXAMPLES))
                          .build()));
      return applies(yes) ? change(client, request, preview) : show(client, request, preview);
    }

    private int show(CaxtonClient client, ChangeTasksRequest request, ChangeTasksResponse preview) {
      print(
          () ->
              Json.object(
                  "preview",
                  true,
                  "matching",
                  preview.getMatching(),
                  "tasks",
                  preview.getTasksList().stream().map(ProtoJson::of).toList()),
          () ->
              preview.getMatching() == 0
                  ? "no tasks"
                  : TaskText.table(preview.getTasksList())
                      + (preview.getMatching() > preview.getTasksCount() ? "…\n" : "")
                      + TaskText.repairs(preview.getTasksList())
                      + KeptFailures.beyond(client, request, preview)
                      + Text.plural(preview.getMatching(), "task")
                      + " would be "
                      + done
                      + (applies(true) ? ". Add --yes to confirm." : "."));
      return ExitCode.OK;
    }

    private int change(
        CaxtonClient client, ChangeTasksRequest request, ChangeTasksResponse preview) {
      long matching = preview.getMatching();
      BulkResult result;
      try (Progress progress = matching > 10_000 ? Progress.of(done, matching) : Progress.none()) {
        result =
            join(
                client
                    .tasks()
                    .changeAll(request, now -> progress.at(now.changed() + now.refused())));
      }
      print(
          () ->
              Json.object(
                  "preview",
                  false,
                  "matching",
                  result.matching(),
                  "changed",
                  result.changed(),
                  "refused",
                  result.refused(),
                  "refused_tasks",
                  result.examples().stream().map(ProtoJson::of).toList()),
          () ->
              (matching == 1 && result.refused() == 0
                      ? TaskText.repairs(preview.getTasksList())
                      : "")
                  + text(result));
      return result.refused() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private String text(BulkResult result) {
      StringBuilder text = new StringBuilder();
      for (RefusedTask refused : result.examples()) {
        text.append(refused.getTaskId())
            .append("  ")
            .append(refused.getRefusal().getMessage())
            .append('\n');
      }
      text.append(Text.plural(result.changed(), "task")).append(' ').append(done);
      if (result.refused() > 0) {
        text.append(", ").append(Text.count(result.refused())).append(" rejected");
      }
      return text.toString();
    }
  }

  @Command(
      name = "cancel",
      description = "Cancels the pending and running tasks that match the filter options.",
      footer = {"", "Example:", "  caxton task bulk cancel --queue reviews --older-than 2d"})
  static final class Cancel extends Change {
    Cancel() {
      super(TaskChange.TASK_CHANGE_CANCEL, "cancelled");
    }
  }

  @Command(
      name = "purge",
      description = {
        "Permanently deletes the pending and finished tasks that match the filter options.",
        "This includes dead-lettered tasks. Running tasks continue."
      },
      footer = {
        "",
        "Example:",
        "  caxton task bulk purge --queue reviews --state completed,cancelled --yes"
      })
  static final class Purge extends Change {
    Purge() {
      super(TaskChange.TASK_CHANGE_PURGE, "purged");
    }
  }

  @Command(
      name = "redrive",
      aliases = "retry",
      description = {
        "Resubmits the dead-lettered tasks that match the filter options.",
        "Each task gets a fresh set of attempts. A durable run keeps its id, as with 'caxton run"
            + " resume'. Any other task gets a new id."
      },
      footer = {"", "Example:", "  caxton task bulk redrive --label customer=17 --yes"})
  static final class Redrive extends Change {
    Redrive() {
      super(TaskChange.TASK_CHANGE_REDRIVE, "redriven");
    }
  }

  @Command(
      name = "priority",
      description =
          "Changes the priority of pending and running tasks that match the filter options.",
      footer = {"", "Example:", "  caxton task bulk priority 9 --prefix urgent- --yes"})
  static final class Priority extends Change {
    @Parameters(
        paramLabel = "PRIORITY",
        description = "The new priority, from 0 to 9. Higher priorities start first.")
    private int priority;

    Priority() {
      super(TaskChange.TASK_CHANGE_PRIORITY, "reprioritized");
    }

    @Override
    void complete(CaxtonClient client, ChangeTasksRequest.Builder request) {
      request.setPriority(priority);
    }
  }
}
