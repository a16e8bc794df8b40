package io.caxton.client.cli.task;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Part;
import io.caxton.v1.ReadPartsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "follow",
    description = {
      "Prints the output that a task's handler streams, until the task finishes.",
      "If a retry replaces earlier output, the command prints a marker and the corrected output."
          + " With --json, each line is one chunk of output."
    },
    footer = {"", "Example:", "  caxton task follow order-17"})
final class TaskFollow extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ID", description = "The task's id.")
  private String id;

  private ByteString text = ByteString.EMPTY;

  @Override
  public int run(CaxtonClient client) {
    join(client.runs().follow(ReadPartsRequest.newBuilder().setTaskId(id).build(), this::show));
    if (!text.isEmpty()) {
      out().println();
    }
    return ExitCode.OK;
  }

  private void show(Part part) {
    if (connection.json()) {
      out().println(Json.of(ProtoJson.of(part)));
      return;
    }
    boolean replaces = part.getOffsetBytes() < text.size();
    text = text.substring(0, (int) part.getOffsetBytes()).concat(part.getBody());
    String shown =
        replaces
            ? "\n--- output replaced ---\n" + text.toStringUtf8()
            : part.getBody().toStringUtf8();
    out().print(shown.replaceAll("[\\p{Cc}&&[^\\n\\t]]", "?"));
    out().flush();
  }
}
