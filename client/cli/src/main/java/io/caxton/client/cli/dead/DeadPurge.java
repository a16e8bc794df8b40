package io.caxton.client.cli.dead;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.v1.DeadResult;
import io.caxton.v1.PurgeDeadTasksResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "purge",
    description = "Permanently deletes dead-lettered tasks.",
    footer = {
      "",
      "Exits with code 1 if any task could not be deleted.",
      "",
      "Example:",
      "  caxton dead purge --queue reviews --prefix test-"
    })
@Destructive
final class DeadPurge extends ClientCommand {
  @Mixin private DeadChoice choice;

  @Override
  public int run(CaxtonClient client) {
    List<DeadResult> results =
        choice.run(
            selection -> {
              PurgeDeadTasksResponse response = join(client.deadTasks().purge(selection));
              return new DeadChoice.Step(response.getResultsList(), response.getNextOrder());
            });
    print(() -> DeadChoice.object(results), () -> DeadChoice.text(results, "purged"));
    return DeadChoice.exitCode(results);
  }
}
