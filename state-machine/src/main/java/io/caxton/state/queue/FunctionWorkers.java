package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.Refusal;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.WorkerDeclaration;
import java.util.Optional;

/** Records in a function's queue what its workers declare, and how many of them are running. */
public record FunctionWorkers(Replica replica, QueueStore queues) {
  public Optional<Refusal> check(Fleet fleet, RegisterAgentRequest request) {
    return request.hasWorker() && !FleetQueues.of(fleet).contains(request.getWorker().getQueue())
        ? queues.check(fleet)
        : Optional.empty();
  }

  /** The agent must already be counted. */
  public void declare(Fleet fleet, WorkerDeclaration worker) {
    FleetQueues.of(fleet).get(worker.getQueue()).versions.declare(worker);
  }

  /** {@code before} is null for a new agent. */
  public void agentChanged(Fleet fleet, Agent before, Agent after) {
    count(fleet, after, 1);
    if (before != null) {
      count(fleet, before, -1);
    }
  }

  private void count(Fleet fleet, Agent agent, int more) {
    String name = agent.getFunctionQueue();
    if (name.isEmpty()
        || agent.getState() != AgentState.AGENT_STATE_RUNNING
        || (more < 0 && !FleetQueues.of(fleet).contains(name))) {
      return;
    }
    QueueState queue =
        FleetQueues.of(fleet).contains(name)
            ? FleetQueues.of(fleet).get(name)
            : queues.begin(fleet, name);
    if (queue.versions.countWorker(agent.getVersion(), more)) {
      replica.output().add(new Effect.Resumed());
    }
    queue.touch();
    queues.settle(queue);
  }
}
