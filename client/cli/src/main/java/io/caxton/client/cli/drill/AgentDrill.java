package io.caxton.client.cli.drill;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NewEvent;
import io.caxton.v1.NewTask;
import io.caxton.v1.NoteDrillRequest;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.OptionalLong;
import picocli.CommandLine.Command;

@Command(
    name = "agent",
    description =
        "Lets a test agent's lease expire while it holds state and a task, then measures its"
            + " recovery. With access control, the operator also needs the admin role in the fleet"
            + " 'drill'.",
    footer = {"", "Example:", "  caxton drill agent --yes"})
final class AgentDrill extends Drill {
  private static final String FLEET = "drill";
  private static final int EVENTS = 1_000;
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final StateType<Long> COUNT =
      StateType.of(
          "drill-1",
          () -> 0L,
          (count, event) -> count + 1,
          count -> ByteString.copyFromUtf8(count.toString()),
          bytes -> Long.valueOf(bytes.toStringUtf8()));

  /** Of the agent, its queue and its task. */
  private final String name = "drill-" + System.currentTimeMillis();

  @Override
  String plan() {
    return "This drill creates a test agent in the fleet 'drill', lets its lease expire, recovers"
        + " it and deletes it.";
  }

  @Override
  void cause(NoteDrillRequest.Builder note) {
    Fleet fleet = client.fleet(FLEET);
    AgentEpoch first =
        AgentEpoch.of(
            join(
                fleet
                    .agents()
                    .register(
                        RegisterAgentRequest.newBuilder()
                            .setAgentId(name)
                            .setLeaseMillis((int) LEASE.toMillis())
                            .build())));
    try {
      join(
          fleet
              .journals()
              .of(first)
              .append(
                  Collections.nCopies(EVENTS, NewEvent.getDefaultInstance()),
                  OptionalLong.empty()));
      join(fleet.tasks().submit(NewTask.newBuilder().setId(name).setQueue(name).build()));
      join(fleet.tasks().of(first).claim(1, Duration.ZERO, name));
      awaitRow(
          "the cluster did not detect the loss of the agent",
          row -> row.getSubject().equals(FLEET + "/" + name));
      note.addIncidentIds(recover());
    } finally {
      remove(fleet, first);
    }
  }

  private long recover() {
    try (StatefulAgent<Long> again =
        StatefulAgent.builder(client, COUNT)
            .fleet(FLEET)
            .id(name)
            .queues(name)
            .onTask((count, task) -> new Step())
            .start()) {
      long events = again.read(count -> count);
      if (events != EVENTS) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "the agent recovered " + events + " of " + EVENTS + " events",
            "Run 'caxton cluster verify --deep', and keep the logs.");
      }
      return awaitEnded(IncidentKind.INCIDENT_KIND_AGENTS_LOST, FLEET + "/" + name);
    }
  }

  private void remove(Fleet fleet, AgentEpoch first) {
    fleet.agents().deregister(first).exceptionally(overAlready -> null).join();
    fleet.tasks().cancel(name).exceptionally(endedAlready -> null).join();
    try {
      join(fleet.agents().delete(name));
      join(fleet.queues().delete(name));
    } catch (CaxtonException left) {
      err().println(name + " could not be deleted from the fleet 'drill': " + left.getMessage());
    }
  }
}
