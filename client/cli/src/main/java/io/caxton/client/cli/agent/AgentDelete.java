package io.caxton.client.cli.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.DeleteCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.DurationConverter;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ListAgentsRequest;
import io.caxton.v1.ListAgentsResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "delete",
    description = {
      "Forgets agents that left or were lost, with their journals, checkpoints and inboxes, for"
          + " good. One that lives is refused.",
      "An agent that left nothing behind goes by itself after a while."
    },
    footer = {
      "",
      "Examples:",
      "  caxton agent delete worker-1",
      "  caxton agent delete --gone-for 30d --prefix test- --yes"
    })
final class AgentDelete extends DeleteCommand {
  @Option(names = "--prefix", paramLabel = "TEXT", description = "All whose ids start so.")
  private String prefix = "";

  @Option(
      names = "--gone-for",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "All that left or were lost at least so long ago.")
  private Duration goneFor;

  AgentDelete() {
    super("agent", "deleted");
  }

  @Override
  public boolean isFiltered() {
    return !prefix.isEmpty() || goneFor != null;
  }

  @Override
  public List<String> find(CaxtonClient client) {
    ListAgentsRequest.Builder request =
        ListAgentsRequest.newBuilder()
            .addStates(AgentState.AGENT_STATE_LOST)
            .addStates(AgentState.AGENT_STATE_STOPPED)
            .addStates(AgentState.AGENT_STATE_QUARANTINED);
    long lastWallMillis =
        goneFor == null ? Long.MAX_VALUE : System.currentTimeMillis() - goneFor.toMillis();
    return Pages.all(
            Integer.MAX_VALUE,
            page -> join(client.agents().list(request.setPage(page).build())),
            ListAgentsResponse::getAgentsList,
            ListAgentsResponse::getNextPageToken)
        .items()
        .stream()
        .filter(agent -> agent.getId().startsWith(prefix) && endedBy(agent) <= lastWallMillis)
        .map(Agent::getId)
        .toList();
  }

  /** Of one that ended before that was kept only its begin is known. */
  private static long endedBy(Agent agent) {
    return agent.getEndedWallMillis() == 0
        ? agent.getRegisteredWallMillis()
        : agent.getEndedWallMillis();
  }

  @Override
  public String warning(CaxtonClient client, String name) {
    try {
      long events =
          join(client.journals().get(name, ListOptions.read(false))).getJournal().getLastSeq();
      return events == 0 ? "" : "agent " + name + " has a journal, to come back from";
    } catch (CaxtonException failure) {
      if (failure.reason() == ErrorReason.NOT_FOUND) {
        return "";
      }
      throw failure;
    }
  }

  @Override
  public CompletableFuture<?> delete(CaxtonClient client, String name) {
    return client.agents().delete(name);
  }
}
