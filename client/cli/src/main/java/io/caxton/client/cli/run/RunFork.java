package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.JsonInput;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.ForkRunResponse;
import io.caxton.v1.PreviewForkRequest;
import io.caxton.v1.PreviewForkResponse;
import io.caxton.v1.RecordedEffect;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "fork",
    description = {
      "Starts a copy of a finished or dead-lettered run from one of its steps.",
      "The copy reuses the results that were recorded before that step. Later external calls, such"
          + " as payments, get new idempotency keys and take effect a second time, so check with"
          + " --preview first. The command prints the new task's id."
    },
    footer = {
      "",
      "Examples:",
      "  caxton run fork order-17 --from draft --preview",
      "  caxton run fork order-17 --from draft --id order-17-b"
    })
final class RunFork extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The id of the original task.")
  private String taskId;

  @Option(
      names = "--from",
      paramLabel = "KEY",
      description = "The key of the first entry to run again, as shown by 'caxton run show'.")
  private String fromKey = "";

  @Option(names = "--from-start", description = "Reuse nothing, and run the whole task again.")
  private boolean fromStart;

  @Option(
      names = "--preview",
      description =
          "List what would be reused and what would run again, without starting anything.")
  private boolean preview;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "The new task's id. Repeating the command with the same id starts only one fork (default:"
              + " a generated id).")
  private String newTaskId = "";

  @Option(
      names = "--payload",
      paramLabel = "JSON",
      description =
          "Replace the task's input. Required if the original input was deleted because its queue"
              + " does not have --keep-payload.")
  private String payload;

  @Option(
      names = "--payload-file",
      paramLabel = "FILE",
      description = "Read the new input from this file, or from standard input if FILE is -.")
  private String payloadFile;

  @Mixin private JsonInput input;

  @Override
  public int run(CaxtonClient client) throws IOException {
    if (fromStart == given("--from")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give exactly one of --from KEY and --from-start",
          "'caxton run show " + taskId + "' lists the keys.");
    }
    ForkRunRequest.Builder request =
        ForkRunRequest.newBuilder().setTaskId(taskId).setFromKey(fromKey).setNewTaskId(newTaskId);
    input.read("payload", payload, payloadFile, connection).ifPresent(request::setPayload);
    if (preview) {
      PreviewForkResponse plan =
          join(
              client
                  .runs()
                  .previewForkAll(
                      PreviewForkRequest.newBuilder()
                          .setTaskId(taskId)
                          .setFromKey(fromKey)
                          .setPage(RunSelector.LARGEST_PAGE)
                          .build()));
      print(
          () ->
              Json.object(
                  "entries",
                  plan.getEntriesList().stream().map(ProtoJson::of).toList(),
                  "repeated_effects",
                  repeated(plan, EntryKind.ENTRY_KIND_EFFECT),
                  "needs_payload",
                  plan.getNeedsPayload()),
          () -> text(plan, request.hasPayload()));
      return ExitCode.OK;
    }
    ForkRunResponse fork = join(client.runs().fork(request.build()));
    print(() -> ProtoJson.of(fork), fork::getTaskId);
    if (!fork.getCreated() && !connection.json()) {
      err().println("caxton: this fork already exists, so nothing new was started");
    }
    return ExitCode.OK;
  }

  private static List<String> repeated(PreviewForkResponse plan, EntryKind kind) {
    return plan.getEntriesList().stream()
        .filter(entry -> entry.getKind() == kind && !entry.getReused())
        .map(RecordedEffect::getKey)
        .toList();
  }

  private static String text(PreviewForkResponse plan, boolean hasPayload) {
    Table table = new Table("KIND", "KEY", "STATE", "IN THE FORK");
    for (RecordedEffect entry : plan.getEntriesList()) {
      table.row(
          EntryText.kind(entry),
          entry.getKey(),
          EntryText.state(entry),
          entry.getReused() ? "reused" : "runs again");
    }
    List<String> effects = repeated(plan, EntryKind.ENTRY_KIND_EFFECT);
    List<String> children = repeated(plan, EntryKind.ENTRY_KIND_CHILD);
    return (table.isEmpty() ? "" : table + "\n")
        + (effects.isEmpty()
            ? "None of this run's recorded effects would run again.\n"
            : Text.plural(effects.size(), "effect")
                + " would run again with new idempotency keys: "
                + EntryText.keys(effects)
                + "\n")
        + (children.isEmpty()
            ? ""
            : Text.plural(children.size(), "child task")
                + " would run again, including any effects: "
                + EntryText.keys(children)
                + "\n")
        + (plan.getNeedsPayload() && !hasPayload
            ? "The original input was deleted, so the fork needs --payload or --payload-file.\n"
            : "");
  }
}
