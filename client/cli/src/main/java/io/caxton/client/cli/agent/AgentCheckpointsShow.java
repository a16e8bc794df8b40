package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.Checkpoint;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "checkpoints",
    description = {
      "Lists an agent's checkpoints, newest first, or pins, unpins or deletes one.",
      "A checkpoint is a saved copy of the agent's state that shortens journal replay. The cluster"
          + " keeps the two newest restorable checkpoints and all pinned ones."
    },
    footer = {
      "",
      "Examples:",
      "  caxton agent checkpoints worker-1",
      "  caxton agent checkpoints worker-1 --pin 17"
    })
@Destructive
final class AgentCheckpointsShow extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @ArgGroup private Change change;

  /** At most one of them. */
  private static final class Change {
    @Option(
        names = "--pin",
        paramLabel = "VERSION",
        description =
            "Pin this checkpoint so that normal retention does not delete it. An agent can have at"
                + " most 16 pinned checkpoints.")
    private Long pin;

    @Option(
        names = "--unpin",
        paramLabel = "VERSION",
        description = "Unpin this checkpoint so that normal retention can delete it.")
    private Long unpin;

    @Option(
        names = "--delete",
        paramLabel = "VERSION",
        description =
            "Delete this checkpoint. The request is rejected if it would leave fewer than two"
                + " restorable checkpoints.")
    private Long delete;
  }

  @Override
  protected Optional<String> fleetToName(CaxtonClient client) {
    return given("--delete") || given("--unpin") ? super.fleetToName(client) : Optional.empty();
  }

  @Override
  public int run(CaxtonClient client) {
    if (change != null && change.delete != null) {
      join(client.checkpoints().delete(id, change.delete));
    } else if (change != null && change.pin != null) {
      join(client.checkpoints().pin(id, change.pin, true));
    } else if (change != null && change.unpin != null) {
      join(client.checkpoints().pin(id, change.unpin, false));
    }
    List<Checkpoint> checkpoints =
        join(client.checkpoints().list(id, ListOptions.read(false))).getCheckpointsList();
    print(
        () -> Json.object("checkpoints", checkpoints.stream().map(ProtoJson::of).toList()),
        () -> checkpoints.isEmpty() ? "no checkpoints" : table(checkpoints));
    return ExitCode.OK;
  }

  private static Table table(List<Checkpoint> checkpoints) {
    Table table =
        new Table(">VERSION", ">LAST EVENT", ">SIZE", "SAVED", "SCHEMA", "BUILD", ">EPOCH", "NOTE");
    for (Checkpoint checkpoint : checkpoints) {
      table.row(
          checkpoint.getVersion(),
          checkpoint.getCoversSeq(),
          Text.bytes(PlanText.size(checkpoint)),
          Names.wall(checkpoint.getSavedWallMillis()),
          checkpoint.getSchemaId(),
          checkpoint.getBuildId(),
          checkpoint.getEpoch(),
          note(checkpoint));
    }
    return table;
  }

  private static String note(Checkpoint checkpoint) {
    String note = checkpoint.getPinned() ? "pinned " : "";
    if (checkpoint.hasReference()) {
      note += "at " + checkpoint.getReference().getUri() + " ";
    }
    return (checkpoint.getDamage().isEmpty() ? note : note + "corrupt: " + checkpoint.getDamage())
        .strip();
  }
}
