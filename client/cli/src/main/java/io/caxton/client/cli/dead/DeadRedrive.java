package io.caxton.client.cli.dead;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.v1.DeadResult;
import io.caxton.v1.RedriveTasksResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "redrive",
    description =
        "Resubmits dead-lettered tasks, each with a fresh set of attempts. A durable run keeps its"
            + " id, as with 'caxton run resume'. Any other task gets a new id.",
    footer = {
      "",
      "Exits with code 1 if any task could not be resubmitted.",
      "",
      "Examples:",
      "  caxton dead redrive order-17",
      "  caxton dead redrive --queue reviews --cause lease_ended"
    })
@Destructive
final class DeadRedrive extends ClientCommand {
  @Mixin private DeadChoice choice;

  @Override
  public int run(CaxtonClient client) {
    List<DeadResult> results =
        choice.run(
            selection -> {
              RedriveTasksResponse response = join(client.deadTasks().redrive(selection));
              return new DeadChoice.Step(response.getResultsList(), response.getNextOrder());
            });
    print(() -> DeadChoice.object(results), () -> DeadChoice.text(results, "resubmitted as "));
    return DeadChoice.exitCode(results);
  }
}
