package io.caxton.client.cli.dead;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "settle",
    description = {
      "Accepts or drops a result that arrived after the agent had lost the task's lease.",
      "Such results are stored only for tasks submitted with '--late park'. Accepting a result"
          + " completes the task, even if the task is dead-lettered or another agent is running it."
    },
    footer = {"", "Example:", "  caxton dead settle order-17 --fence 4711 --by accept"})
@Destructive
final class DeadSettle extends ClientCommand {
  /** What to do with the result. */
  enum Way {
    ACCEPT,
    DROP;

    /** As it is typed. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(paramLabel = "ID", description = "The task's id.")
  private String id;

  @Option(
      names = "--fence",
      paramLabel = "N",
      required = true,
      description =
          "The fencing token that identifies the late result. 'caxton task get' shows it as 'late"
              + " result N'.")
  private long fence;

  @Option(
      names = "--by",
      paramLabel = "ACTION",
      required = true,
      description = "What to do with the late result: ${COMPLETION-CANDIDATES}.")
  private Way way;

  @Override
  public int run(CaxtonClient client) {
    String state = Names.of(join(client.deadTasks().settle(id, fence, way == Way.ACCEPT)));
    print(() -> Json.object("task_id", id, "state", state), () -> id + "  " + state);
    return ExitCode.OK;
  }
}
