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
      "Permanently deletes agents with their journals, checkpoints and inboxes.",
      "A live agent cannot be deleted, and deleting an agent that has a journal requires --yes. A"
          + " stopped or lost agent with no journal, checkpoints or messages expires automatically"
          + " after the server's gone-agent-retention-millis (default: 7 days)."
    },
    footer = {
      "",
      "Examples:",
      "  caxton agent delete worker-1",
      "  caxton agent delete --gone-for 30d --prefix test- --yes"
    })
final class AgentDelete extends DeleteCommand {
  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Select stopped, lost and quarantined agents whose ids start with this prefix.")
  private String prefix = "";

  @Option(
      names = "--gone-for",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Select agents that stopped or were lost at least this long ago, such as 30d.")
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
      return events == 0
          ? ""
          : "agent "
              + name
              + " has a journal, and its state cannot be recovered once the journal is deleted";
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
