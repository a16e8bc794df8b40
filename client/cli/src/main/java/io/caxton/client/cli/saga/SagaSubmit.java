package io.caxton.client.cli.saga;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.RetryOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Compensation;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitSagaResponse;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

@Command(
    name = "submit",
    customSynopsis = {
      "caxton saga submit [--json] [OPTIONS] [CONNECTION_OPTIONS]",
      "       (--step=QUEUE=PAYLOAD [--undo=QUEUE=PAYLOAD])..."
    },
    description = {
      "Starts a saga and prints its id.",
      "The steps run in order, each as a task. If a step fails permanently, the --undo tasks run in"
          + " reverse order."
    },
    footer = {
      "",
      "--attempts applies to each step. The backoff options also apply to each --undo.",
      "",
      "Example:",
      "  caxton saga submit --id trip-17 \\",
      "    --step flights='book LX 38'   --undo flights='free LX 38' \\",
      "    --step hotels='book Lux'      --undo hotels='free Lux' \\",
      "    --step money='charge 900'"
    })
final class SagaSubmit extends ClientCommand {
  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "The saga's id (default: generated). Submitting the same id and content again does not"
              + " create a duplicate.")
  private String id = "";

  @ArgGroup(exclusive = false, multiplicity = "1..64")
  private List<StepOptions> steps;

  /** A step and what undoes it. */
  static final class StepOptions {
    @Option(
        names = "--step",
        paramLabel = "QUEUE=PAYLOAD",
        required = true,
        description =
            "Add a step that submits PAYLOAD as a task to QUEUE. Repeat the option for up to 64"
                + " steps, in order.")
    private String step;

    @Option(
        names = "--undo",
        paramLabel = "QUEUE=PAYLOAD",
        description =
            "The compensation for the preceding --step: a task that is submitted to QUEUE to undo"
                + " that step.")
    private String undo;
  }

  @Mixin private RetryOptions retry;

  @Option(
      names = "--undo-attempts",
      paramLabel = "N",
      description =
          "The maximum number of attempts for each --undo task. After that, the task is held until"
              + " you run 'caxton saga resolve' (default: 20).")
  private int undoAttempts;

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "Attach this label to the saga. Repeat the option for more labels.")
  private Map<String, String> labels = Map.of();

  @Override
  public int run(CaxtonClient client) {
    checkUndoOrder();
    requireFor("--undo-attempts", steps.stream().anyMatch(step -> step.undo != null), "--undo");
    SubmitSagaRequest.Builder request =
        SubmitSagaRequest.newBuilder().setSagaId(id).addAllLabels(Names.labels(labels));
    steps.forEach(step -> request.addSteps(step(step)));
    SubmitSagaResponse begun = join(client.sagas().submit(request.build()));
    print(
        () -> ProtoJson.of(begun),
        () -> begun.getSagaId() + (begun.getCreated() ? "" : " (already exists)"));
    return ExitCode.OK;
  }

  /** The parser would attach a leading or second --undo to the step that follows it. */
  private void checkUndoOrder() {
    boolean afterStep = false;
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (option.longestName().equals("--step")) {
        afterStep = true;
      } else if (option.longestName().equals("--undo")) {
        if (!afterStep) {
          throw new CommandFailure(
              ExitCode.USAGE,
              "each --undo must follow its own --step",
              "Give at most one --undo after each --step.");
        }
        afterStep = false;
      }
    }
  }

  private NewSagaStep step(StepOptions options) {
    NewTask.Builder task =
        NewTask.newBuilder()
            .setQueue(queue("--step", options.step))
            .setPayload(payload(options.step));
    retry.given().ifPresent(task::setRetry);
    NewSagaStep.Builder step = NewSagaStep.newBuilder().setTask(task);
    if (options.undo != null) {
      Compensation.Builder undo =
          Compensation.newBuilder()
              .setQueue(queue("--undo", options.undo))
              .setPayload(payload(options.undo));
      RetryPolicy undoRetry = task.getRetry().toBuilder().setAttemptsMax(undoAttempts).build();
      if (!undoRetry.equals(RetryPolicy.getDefaultInstance())) {
        undo.setRetry(undoRetry);
      }
      step.setCompensation(undo);
    }
    return step.build();
  }

  private static String queue(String option, String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          option + " '" + text + "' does not name a queue",
          "Use the form QUEUE=PAYLOAD, such as hotels='book Lux'.");
    }
    return text.substring(0, equals);
  }

  private static ByteString payload(String text) {
    return ByteString.copyFromUtf8(text.substring(text.indexOf('=') + 1));
  }
}
