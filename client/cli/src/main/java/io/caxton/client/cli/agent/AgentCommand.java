package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.v1.Agent;
import io.caxton.v1.Capability;
import io.caxton.v1.GetAgentResponse;
import io.caxton.v1.ListAgentsRequest;
import io.caxton.v1.ListAgentsResponse;
import io.caxton.v1.Predecessor;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "agent",
    mixinStandardHelpOptions = true,
    description = {
      "Runs, inspects and recovers agents.",
      "An agent is a worker process with an id that handles tasks or messages. A stateful agent"
          + " rebuilds its state after a crash from a checkpoint and its journal of events. Each"
          + " registration gets a higher epoch, which fences out older instances with the same id."
    },
    subcommands = {
      AgentCommand.ListAll.class,
      AgentCommand.Get.class,
      AgentRun.class,
      AgentExplain.class,
      AgentRecover.class,
      AgentRelease.class,
      AgentDelete.class,
      AgentJournalShow.class,
      AgentCheckpointsShow.class,
      AgentSaveState.class,
      AgentTrim.class,
      AgentSteer.Drain.class,
      AgentSteer.Deregister.class
    })
public final class AgentCommand {
  @Command(
      name = "list",
      description = "Lists agents, sorted by id.",
      footer = {"", "Example:", "  caxton agent list --state running --label zone=a"})
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;

    @Option(
        names = "--state",
        paramLabel = "STATE",
        split = ",",
        description =
            "List only agents in these comma-separated states, such as running, recovering,"
                + " draining, lost, stopped or quarantined (default: all).")
    private List<String> states = List.of();

    @Option(
        names = "--capability",
        paramLabel = "NAME",
        description = "List only agents that registered with this capability.")
    private String capability = "";

    @Option(
        names = "--slow",
        description =
            "List only agents whose last recovery exceeded their recovery time objective, worst"
                + " first.")
    private boolean slow;

    @Override
    public int run(CaxtonClient client) {
      ListAgentsRequest.Builder request =
          ListAgentsRequest.newBuilder()
              .addAllLabels(list.labels())
              .addAllStates(Names.agentStates(states))
              .setCapability(capability)
              .setSlow(slow)
              .setRead(list.read());
      Pages.Items<Agent> agents =
          Pages.all(
              list.limit(),
              page -> join(client.agents().list(request.setPage(page).build())),
              ListAgentsResponse::getAgentsList,
              ListAgentsResponse::getNextPageToken);
      print(
          () -> agents.object("agents"),
          () -> agents.items().isEmpty() ? "no agents" : table(agents.items()) + agents.note());
      return ExitCode.OK;
    }

    private static Table table(List<Agent> agents) {
      Table table = new Table("ID", "STATE", ">EPOCH", "CAPABILITIES", "LABELS", "INSTANCE");
      for (Agent agent : agents) {
        table.row(
            agent.getId(),
            Names.of(agent.getState()),
            agent.getEpoch(),
            capabilities(agent),
            Names.labels(agent.getLabelsList()),
            agent.getInstance());
      }
      return table;
    }
  }

  @Command(
      name = "get",
      description =
          "Shows an agent's state, epoch, lease, capabilities and number of running tasks.",
      footer = {"", "Example:", "  caxton agent get worker-1 --json"})
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The agent's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      GetAgentResponse response = join(client.agents().get(id, ListOptions.read(false)));
      Agent agent = response.getAgent();
      print(
          () -> ProtoJson.of(response),
          () ->
              new Sheet()
                  .line("id", agent.getId())
                  .line("state", Names.of(agent.getState()))
                  .line("epoch", agent.getEpoch())
                  .line("running tasks", response.getRunningTasks())
                  .line("capabilities", capabilities(agent))
                  .line("labels", Names.labels(agent.getLabelsList()))
                  .line("criticality", Names.of(agent.getCriticality().getValueDescriptor()))
                  .line("lease", agent.getLeaseMillis() + " ms")
                  .line("instance", agent.getInstance())
                  .line("replaced instance", predecessor(agent.getPredecessor()))
                  .line("registered", Names.wall(agent.getRegisteredWallMillis()))
                  .line("revision", agent.getRevision()));
      return ExitCode.OK;
    }
  }

  /** Only if it still ran: every restart follows some instance. */
  private static String predecessor(Predecessor before) {
    if (!before.getOverlapped()) {
      return "";
    }
    return before.getInstance()
        + ", which was still running"
        + (before.getOverlapsInRow() > 1
            ? "; this happened "
                + before.getOverlapsInRow()
                + " times in a row, so two processes are using the same agent id"
            : "");
  }

  private static String capabilities(Agent agent) {
    return agent.getCapabilitiesList().stream()
        .map(AgentCommand::capability)
        .collect(Collectors.joining(","));
  }

  private static String capability(Capability capability) {
    return capability.getVersion().isEmpty()
        ? capability.getName()
        : capability.getName() + ":" + capability.getVersion();
  }
}
