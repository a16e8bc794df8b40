package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.run.Budgets;
import io.caxton.v1.Budget;
import io.caxton.v1.PutBudgetRequest;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "cap",
    description = {
      "Changes the limit of a run's spending cap.",
      "A child without its own cap in the unit changes that of its nearest ancestor. Waiting runs"
          + " continue. Resume runs that have failed at the limit with 'caxton run resume'."
    },
    footer = {"", "Example:", "  caxton run cap order-17 tokens=200000"})
final class RunCap extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ID", description = "The id of the run's task.")
  private String taskId;

  @Parameters(
      index = "1",
      arity = "1",
      paramLabel = "UNIT=N",
      description = "The new limit, which includes what has been spent.")
  private Map<String, Long> limit;

  @Override
  public int run(CaxtonClient client) {
    Map.Entry<String, Long> only = limit.entrySet().iterator().next();
    Budget cap =
        join(client
                .budgets()
                .put(
                    PutBudgetRequest.newBuilder()
                        .setTaskId(taskId)
                        .setLimit(Budgets.charge("", only.getKey(), only.getValue()))
                        .build()))
            .getBudget();
    print(() -> ProtoJson.of(cap), () -> describe(cap));
    return ExitCode.OK;
  }

  static String describe(Budget cap) {
    return EntryText.joined(
        "%d of %d %s spent by %s and its descendants"
            .formatted(cap.getSpent(), cap.getLimit(), cap.getUnit(), cap.getCap().getTaskId()),
        cap.getReserved() == 0 ? "" : cap.getReserved() + " reserved",
        EntryText.labeled("more requested in question", cap.getCap().getQuestionId()));
  }
}
