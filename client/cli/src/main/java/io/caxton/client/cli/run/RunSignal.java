package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.JsonInput;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.v1.Signal;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "signal",
    description = {
      "Sends a signal (an external event) to an unfinished task.",
      "The signal is buffered until the task's handler waits for its name. Signals with the same"
          + " name are consumed in the order in which they arrived."
    },
    footer = {
      "",
      "Examples:",
      "  caxton run signal order-17 shipped",
      "  caxton run signal order-17 paid '{\"cents\": 900}' --id event-42"
    })
final class RunSignal extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ID", description = "The task's id.")
  private String taskId;

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "The name of the signal that the handler waits for.")
  private String name;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PAYLOAD",
      description = "The signal's value as JSON (default: no value).")
  private String payload;

  @Option(
      names = "--payload-file",
      paramLabel = "FILE",
      description = "Read the payload from this file, or from standard input if FILE is -.")
  private String payloadFile;

  @Option(
      names = "--id",
      paramLabel = "KEY",
      description =
          "A deduplication key, such as a webhook's event id. Repeating the command with the same"
              + " key delivers the signal only once.")
  private String id = "";

  @Mixin private JsonInput input;

  @Override
  public int run(CaxtonClient client) throws IOException {
    Signal.Builder signal = Signal.newBuilder().setTaskId(taskId).setName(name).setId(id);
    input.read("payload", payload, payloadFile, connection).ifPresent(signal::setPayload);
    boolean duplicate = !join(client.runs().signal(signal.build()));
    print(
        () -> Json.object("task_id", taskId, "name", name, "duplicate", duplicate),
        () ->
            duplicate
                ? taskId + " has already received this signal"
                : "sent signal " + name + " to " + taskId);
    return ExitCode.OK;
  }
}
