package io.caxton.client.cli.run;

import com.google.protobuf.util.JsonFormat;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "export",
    description = {
      "Prints a run's whole history as JSON, for the test kit to replay against new code.",
      "The output is one GetRunResponse in protobuf's JSON mapping, with or without --json. It"
          + " contains the task's input and all recorded results. Add --store to include values"
          + " that are kept in an object store."
    },
    footer = {"", "Example:", "  caxton run export order-17 > order-17.json"})
final class RunExport extends ClientCommand {
  @Mixin private RunSelector selector;

  @Override
  public int run(CaxtonClient client) throws IOException {
    GetRunResponse history = selector.read(client, GetRunRequest.newBuilder());
    JsonFormat.Printer printer = JsonFormat.printer().preservingProtoFieldNames();
    (connection.json() ? printer.omittingInsignificantWhitespace() : printer)
        .appendTo(history, out());
    out().println();
    out().flush();
    return ExitCode.OK;
  }
}
