package io.caxton.client.cli.agent;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "trim",
    description = {
      "Deletes the oldest events from a running agent's journal.",
      "An event can be deleted only if the two newest restorable checkpoints both cover it. 'caxton"
          + " agent checkpoints' shows the last event that each checkpoint covers."
    },
    footer = {"", "Example:", "  caxton agent trim worker-1 --through 1000"})
@Destructive
final class AgentTrim extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Option(
      names = "--through",
      paramLabel = "SEQ",
      required = true,
      description = "Delete events up to and including this sequence number.")
  private long through;

  @Override
  public int run(CaxtonClient client) {
    AgentEpoch agent =
        AgentEpoch.of(join(client.agents().get(id, ListOptions.read(false))).getAgent());
    long first = join(client.journals().of(agent).trim(through));
    print(() -> Json.object("first_seq", first), () -> "the oldest retained event is now " + first);
    return ExitCode.OK;
  }
}
