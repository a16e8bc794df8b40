package io.caxton.client.cli.task;

import io.caxton.client.CaxtonClient;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.TaskChange;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of 'caxton run' that change one run, or all that match a filter. */
public final class RunChanges {
  private RunChanges() {}

  abstract static class OneOrMany extends TaskBulk.Change {
    @Parameters(
        paramLabel = "ID",
        arity = "0..1",
        description = "The run's id. Omit it to select runs with the filter options and --yes.")
    private String id = "";

    @Option(names = "--preview", description = "Only show what would happen.")
    private boolean preview;

    OneOrMany(TaskChange change, String done) {
      super(change, done);
    }

    @Override
    void complete(CaxtonClient client, ChangeTasksRequest.Builder request) {
      if (!id.isEmpty()) {
        // An unknown id is an error, whereas a filter may match nothing.
        request.getFilterBuilder().setTaskId(join(client.tasks().get(id)).getId());
      }
    }

    @Override
    boolean applies(boolean confirmed) {
      return !preview && (confirmed || !id.isEmpty());
    }
  }

  @Command(
      name = "pause",
      description = {
        "Holds runs until they are resumed.",
        "Calls in progress finish first. A paused run accepts signals, keeps its parent waiting and"
            + " does not time out. Its children continue."
      },
      footer = {
        "",
        "Examples:",
        "  caxton run pause order-17",
        "  caxton run pause --queue pay --yes"
      })
  public static final class Pause extends OneOrMany {
    Pause() {
      super(TaskChange.TASK_CHANGE_PAUSE, "paused");
    }
  }

  @Command(
      name = "resume",
      description = {
        "Continues paused and failed runs under their ids, with their failed descendants.",
        "A failed run retries the failure that ended it, and keeps those that it had handled. A"
            + " child whose parent has handled its failure is rejected, and the exit code is then"
            + " 1."
      },
      footer = {
        "",
        "Examples:",
        "  caxton run resume order-17 --preview",
        "  caxton run resume --queue order --yes"
      })
  public static final class Resume extends OneOrMany {
    @Option(
        names = "--retry",
        paramLabel = "KEY",
        description =
            "Retry the failure with this key although later calls may depend on it. A final *"
                + " matches any ending. Repeat the option for several keys.")
    private List<String> retry = List.of();

    Resume() {
      super(TaskChange.TASK_CHANGE_RESUME, "resumed");
    }

    @Override
    void complete(CaxtonClient client, ChangeTasksRequest.Builder request) {
      super.complete(client, request.addAllRetryKeys(retry));
    }
  }

  @Command(
      name = "move",
      description = {
        "Pins unfinished and dead runs to another version of their workers.",
        "A run that is executing moves at its next wait. The new code must be able to replay its"
            + " history."
      },
      footer = {"", "Example:", "  caxton run move --on-version v1 --to v2 --yes"})
  public static final class Move extends OneOrMany {
    @Option(
        names = "--to",
        required = true,
        paramLabel = "VERSION",
        description = "The version, which a worker must already have declared.")
    private String version;

    Move() {
      super(TaskChange.TASK_CHANGE_MOVE, "moved");
    }

    @Override
    void complete(CaxtonClient client, ChangeTasksRequest.Builder request) {
      super.complete(client, request.setVersion(version));
    }
  }
}
