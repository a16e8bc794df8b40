package io.caxton.client.cli.task;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.PayloadFile;
import io.caxton.client.cli.text.Encoding;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Text;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.Submitted;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "submit",
    description = "Submits a task and prints its id, or submits one task for each line of a file.",
    footer = {
      "",
      "With --lines, exits with code 1 if any task was rejected.",
      "",
      "Examples:",
      "  caxton task submit 'hello' --queue greetings",
      "  caxton task submit --id order-17 --payload-file order.json --attempts 3",
      "  caxton task submit 'remind' --at 2030-12-24T18:00:00Z --backoff 30s",
      "  find . -type f | caxton task submit --lines - --queue files"
    })
final class TaskSubmit extends ClientCommand {
  @Parameters(
      paramLabel = "PAYLOAD",
      arity = "0..1",
      description = "The task's input, as text (default: empty).")
  private String payload;

  @Option(
      names = "--payload",
      paramLabel = "TEXT",
      description = "The task's input, as text. This is an alternative to the PAYLOAD argument.")
  private String payloadOption;

  @Mixin private PayloadFile payloadFile;
  @Mixin private Encoding encoding;

  @Option(
      names = "--lines",
      paramLabel = "FILE",
      description =
          "Submit one task for each non-blank line of this file, with the line as its payload. Use"
              + " - for standard input.")
  private String lines;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "The task's id (default: generated). Submitting the same id and content again does not"
              + " create a duplicate while the first task is retained.")
  private String id = "";

  @Mixin private NewTaskOptions options;

  @Override
  public int run(CaxtonClient client) throws IOException {
    if (payload != null && payloadOption != null) {
      throw usage("PAYLOAD and --payload cannot be combined");
    }
    requireFor("--encoding", lines != null || payloadFile.given(), "--payload-file or --lines");
    requireFor("--needs-provider", given("--capability"), "--capability");
    payload = payload == null ? payloadOption : payload;
    if (lines != null) {
      if (payload != null || payloadFile.given() || !id.isEmpty()) {
        throw usage("--lines cannot be combined with PAYLOAD, --payload, --payload-file or --id");
      }
      return submitLines(client);
    }
    if (payload != null && payloadFile.given()) {
      throw usage("PAYLOAD and --payload-file cannot be combined");
    }
    NewTask task = options.template().setId(id).setPayload(payload()).build();
    Submitted submitted = submit(client, task);
    String taskId = submitted.getTaskId().isEmpty() ? id : submitted.getTaskId();
    print(
        () -> {
          Map<String, Object> object = new LinkedHashMap<>();
          object.put("task_id", taskId);
          object.put("created", submitted.getCreated());
          object.put("delay_millis", task.getDelayMillis());
          object.put("due_wall_millis", task.getDueWallMillis());
          object.put("deadline_after_millis", options.deadlineMillis());
          return object;
        },
        () -> taskId + (submitted.getCreated() ? "" : "  (already exists)"));
    if (submitted.getCreated() && !connection.json() && !options.timing().isEmpty()) {
      // Scripts read the id from standard output.
      err().println(options.timing());
    }
    return ExitCode.OK;
  }

  /** With an id the deadline is sent as a duration, so that a repeat has the same content. */
  private Submitted submit(CaxtonClient client, NewTask task) {
    if (!id.isEmpty() && options.deadlineMillis() != 0) {
      try {
        return join(
            client
                .tasks()
                .submit(
                    task.toBuilder()
                        .clearDeadlineWallMillis()
                        .setDeadlineAfterMillis(options.deadlineMillis())
                        .build()));
      } catch (CaxtonException failure) {
        // Clusters below feature level 8 accept only the absolute deadline.
        if (failure.reason() != ErrorReason.UNSUPPORTED) {
          throw failure;
        }
      }
    }
    return join(client.tasks().submit(task));
  }

  private int submitLines(CaxtonClient client) throws IOException {
    if (Files.isRegularFile(Path.of(lines))) {
      // Refused as a whole, before the first one is sent.
      try (TaskLines all = new TaskLines(lines, encoding)) {
        while (all.next().isPresent()) {}
      }
    }
    List<CompletableFuture<Submitted>> calls = new ArrayList<>();
    CommandFailure broken = null;
    long blank;
    try (TaskLines all = new TaskLines(lines, encoding)) {
      try {
        for (var line = all.next(); line.isPresent(); line = all.next()) {
          calls.add(client.tasks().submit(options.template().setPayload(line.get()).build()));
        }
      } catch (CommandFailure notText) {
        broken = notText;
      }
      blank = all.blank();
    }
    List<String> ids = new ArrayList<>();
    CaxtonException refused = null;
    for (CompletableFuture<Submitted> call : calls) {
      try {
        ids.add(join(call).getTaskId());
      } catch (CaxtonException failure) {
        refused = failure;
      }
    }
    Map<String, Object> object = new LinkedHashMap<>();
    object.put("submitted", ids.size());
    object.put("refused", calls.size() - ids.size());
    object.put("task_ids", ids);
    object.put("blank_lines", blank);
    String note = blank == 0 ? "" : ", " + Text.plural(blank, "blank line") + " skipped";
    print(() -> object, () -> ids.size() + " submitted" + note);
    if (refused != null) {
      err()
          .println(
              "caxton: "
                  + (calls.size() - ids.size())
                  + " rejected; last error: "
                  + refused.getMessage());
    }
    if (broken != null) {
      err().println("caxton: " + broken.getMessage() + "; only the lines before it were submitted");
      err().println("  " + broken.advice());
    }
    return refused == null && broken == null ? ExitCode.OK : ExitCode.FAILED;
  }

  private ByteString payload() throws IOException {
    if (payloadFile.given()) {
      return payloadFile.read(encoding);
    }
    // Only a warning: the input may belong to a shell loop around this command.
    if ((payload == null || payload.equals("-")) && hasPipedInput()) {
      err()
          .println(
              "caxton: standard input was not read. To send it as the payload, use --payload-file"
                  + " -");
    }
    return payload == null ? ByteString.EMPTY : ByteString.copyFromUtf8(payload);
  }

  private static boolean hasPipedInput() {
    try {
      return new FileInputStream(FileDescriptor.in).available() > 0;
    } catch (IOException closed) {
      return false;
    }
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message, "See: caxton task submit --help");
  }
}
