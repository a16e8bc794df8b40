package io.caxton.client.cli.agent;

import com.google.protobuf.Message;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.DeregisterAgentResponse;
import io.caxton.v1.DrainAgentResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** What an operator does to the instance of an agent that is registered now. */
abstract class AgentSteer<R extends Message> extends ClientCommand {
  @Parameters(paramLabel = "ID", description = "The agent's id.")
  private String id;

  abstract R steer(CaxtonClient client, AgentEpoch agent);

  abstract String text(String id, R response);

  @Override
  public final int run(CaxtonClient client) {
    AgentEpoch agent =
        AgentEpoch.of(join(client.agents().get(id, ListOptions.read(false))).getAgent());
    R response = steer(client, agent);
    print(() -> ProtoJson.of(response), () -> text(id, response));
    return ExitCode.OK;
  }

  @Command(
      name = "drain",
      description = "Stops giving an agent new tasks and lets it finish its running tasks.",
      footer = {"", "Example:", "  caxton agent drain worker-1"})
  @Destructive
  static final class Drain extends AgentSteer<DrainAgentResponse> {
    @Override
    DrainAgentResponse steer(CaxtonClient client, AgentEpoch agent) {
      return join(client.agents().drain(agent));
    }

    @Override
    String text(String id, DrainAgentResponse response) {
      return id + " is draining and has " + Text.plural(response.getRunningTasks(), "running task");
    }
  }

  @Command(
      name = "deregister",
      description = {
        "Ends an agent's registration and returns its tasks to their queues.",
        "The tasks do not use up an attempt. This does not stop the agent's process, which"
            + " registers again if it is still running."
      },
      footer = {
        "",
        "Example:",
        "  caxton agent drain worker-1 && caxton agent deregister worker-1"
      })
  @Destructive
  static final class Deregister extends AgentSteer<DeregisterAgentResponse> {
    @Override
    DeregisterAgentResponse steer(CaxtonClient client, AgentEpoch agent) {
      return join(client.agents().deregister(agent));
    }

    @Override
    String text(String id, DeregisterAgentResponse response) {
      return id
          + " is deregistered; "
          + Text.plural(response.getReleasedTasks(), "task")
          + " requeued";
    }
  }
}
