package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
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
      "Starts an agent's recovery manually and prints the plan and the new epoch.",
      "This fences out the current instance and returns its tasks to their queues. Your program"
          + " must then replay the events and commit the recovery with the new epoch. Otherwise the"
          + " lease expires and the agent can start another recovery. Stateful Java agents recover"
          + " automatically when they start. To see the plan without changing anything, use 'caxton"
          + " agent explain'."
    },
    footer = {"", "Example:", "  caxton agent recover worker-1"})
@Destructive
final class AgentRecover extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      split = ",",
      description =
          "The checkpoint schema ids that the agent's code can read, separated by commas (default:"
              + " any schema).")
  private List<String> schemas = List.of();

  @Option(
      names = "--ignore-checkpoints",
      description = "Ignore all checkpoints and replay the journal from its first event.")
  private boolean ignoreCheckpoints;

  @Option(
      names = "--yes",
      description =
          "Confirm that a live instance of the agent may be fenced out. Required while the agent is"
              + " running, recovering or draining.")
  private boolean yes;

  @Override
  public int run(CaxtonClient client) {
    Agent before = join(client.agents().get(id, ListOptions.read(false))).getAgent();
    if (!yes && lives(before)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "agent "
              + id
              + " is "
              + Names.of(before.getState())
              + ", and a recovery would fence out that instance",
          "Add --yes to confirm, or preview the recovery with 'caxton agent explain " + id + "'.");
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
