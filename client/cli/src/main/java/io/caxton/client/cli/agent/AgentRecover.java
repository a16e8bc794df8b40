package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.Agent;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.BeginRecoveryResponse;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.RegisterAgentRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "recover",
    description = {
      "Begins an agent's recovery by hand and shows its plan: the older instance is over, its tasks"
          + " go back. The epoch printed is for the program that then applies the events and"
          + " commits; if none does, the lease ends and the agent may recover again.",
      "To look without touching anything: 'caxton agent explain'."
    },
    footer = {"", "Example:", "  caxton agent recover worker-1"})
final class AgentRecover extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      split = ",",
      description = "Schemas of checkpoints that will be read; repeatable (default: any).")
  private List<String> schemas = List.of();

  @Option(
      names = "--ignore-checkpoints",
      description = "Use no checkpoint: replay the journal from its first event.")
  private boolean ignoreCheckpoints;

  @Option(names = "--yes", description = "Needed while an instance of it lives: that one is over.")
  private boolean yes;

  @Override
  public int run(CaxtonClient client) {
    Agent before = join(client.agents().get(id, ListOptions.read(false))).getAgent();
    if (!yes && lives(before)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "agent " + id + " is " + Names.of(before.getState()) + ": a recovery ends that instance",
          "Add --yes if you mean it, or look with 'caxton agent explain " + id + "'.");
    }
    BeginRecoveryResponse begun =
        join(
            client
                .recoveries()
                .begin(
                    BeginRecoveryRequest.newBuilder()
                        .setRegistration(registration(before))
                        .addAllSchemaIds(schemas.isEmpty() ? saved(client) : schemas)
                        .setIgnoreCheckpoints(ignoreCheckpoints)
                        .build()));
    print(
        () ->
            Json.object(
                "agent", ProtoJson.of(begun.getAgent()), "plan", ProtoJson.of(begun.getPlan())),
        () ->
            new Sheet()
                    .line("id", id)
                    .line("state", Names.of(begun.getAgent().getState()))
                    .line("epoch", begun.getAgent().getEpoch())
                + "\n"
                + PlanText.of(begun.getPlan()));
    return ExitCode.OK;
  }

  private static boolean lives(Agent agent) {
    return switch (agent.getState()) {
      case AGENT_STATE_RUNNING, AGENT_STATE_RECOVERING, AGENT_STATE_DRAINING -> true;
      default -> false;
    };
  }

  /** It registers as it was: what it can do does not change by recovering. */
  private RegisterAgentRequest registration(Agent before) {
    return RegisterAgentRequest.newBuilder()
        .setAgentId(id)
        .addAllCapabilities(before.getCapabilitiesList())
        .addAllLabels(before.getLabelsList())
        .setCriticality(before.getCriticality())
        .setLeaseMillis(before.getLeaseMillis())
        .setInstance("caxton agent recover, pid " + ProcessHandle.current().pid())
        .build();
  }

  /** Nobody who names no schema means to be refused for them. */
  private List<String> saved(CaxtonClient client) {
    return join(client.checkpoints().list(id, ListOptions.read(false)))
        .getCheckpointsList()
        .stream()
        .map(Checkpoint::getSchemaId)
        .distinct()
        .toList();
  }
}
