package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.JsonInput;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.SettleEffectResponse;
import io.caxton.v1.TaskState;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "settle",
    description = {
      "Records what happened to an external call whose outcome is unknown.",
      "Check with the other system first. If the call took effect, give its result; otherwise use"
          + " --retry. A run that is waiting for this decision resumes, and a dead-lettered task"
          + " must be redriven afterwards."
    },
    footer = {
      "",
      "Examples:",
      "  caxton effect list --unknown",
      "  caxton effect settle order-17 pay --result '\"receipt-88\"'",
      "  caxton effect settle order-18 pay --retry"
    })
@Destructive
final class EffectSettle extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "ID",
      description = "The task's id, or a message as CONVERSATION#SEQ.")
  private String subject;

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description = "The effect's key, as shown by 'caxton effect list'.")
  private String key;

  @Option(
      names = "--result",
      paramLabel = "JSON",
      description = "The call took effect. The handler receives this value as its result.")
  private String result;

  @Option(
      names = "--result-file",
      paramLabel = "FILE",
      description = "Read the result from this file, or from standard input if FILE is -.")
  private String resultFile;

  @Option(
      names = "--retry",
      description =
          "The call did not take effect. The handler makes it again with the same idempotency key.")
  private boolean retry;

  @Option(
      names = "--by",
      paramLabel = "WHO",
      description = "The name to record as the author of the decision (default: your user name).")
  private String by = System.getProperty("user.name");

  @Mixin private JsonInput input;

  @Override
  public int run(CaxtonClient client) throws IOException {
    if (retry == (result != null || resultFile != null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give exactly one of --result, --result-file and --retry",
          "Give the result if the call took effect, or --retry if it did not.");
    }
    SettleEffectRequest.Builder request =
        SettleEffectRequest.newBuilder().setSubject(subject).setKey(key).setBy(by);
    input
        .read("result", result, resultFile, connection)
        .ifPresentOrElse(request::setResult, () -> request.setRetry(true));
    SettleEffectResponse response = join(client.runs().settle(request.build()));
    print(
        () -> ProtoJson.of(response),
        () -> "settled " + key + (retry ? " as not done" : " as done") + nextAction(client));
    return ExitCode.OK;
  }

  private String nextAction(CaxtonClient client) {
    if (subject.contains("#")) {
      return "; if the message is dead-lettered: caxton conversation redeliver " + subject;
    }
    // The effect is already settled, so a failure of this read must not fail the command.
    boolean dead =
        client
            .tasks()
            .get(subject)
            .thenApply(task -> task.getState() == TaskState.TASK_STATE_DEAD)
            .exceptionally(failure -> false)
            .join();
    return dead ? "; to continue: caxton run resume " + subject : "";
  }
}
