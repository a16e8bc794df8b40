package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.AgentTasks;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.FleetTasks;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.Task;

/** Takes the task of a waiting run from its agent, and gives it back without a claim. */
public final class RunGrants {
  private final Replica replica;
  private final TaskStore tasks;
  private final TaskReturns returns;
  private final ClaimTasks claims;

  public RunGrants(Replica replica, TaskStore tasks) {
    this.replica = replica;
    this.tasks = tasks;
    returns = new TaskReturns(replica, tasks, new Compensations(replica, tasks));
    claims = new ClaimTasks(replica, tasks, returns);
  }

  public void release(Fleet fleet, Task task) {
    returns.release(FleetQueues.of(fleet).get(task.getQueue()), task, 0);
  }

  /**
   * Whether the end of the agent would come before any other end of a grant, and may then repeat
   * the attempt.
   */
  public boolean mayGoUnseen(Fleet fleet, Task task, Agent agent) {
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    return Leases.until(
                replica.progress().tick(),
                task.getGrantedLeaseMillis(),
                replica.progress().tick(),
                task)
            > agent.getLeaseUntilTick()
        && Backoff.atLevel(
                    replica.progress().featureLevel(), task.getRetry(), queue.policy().retry())
                .attemptsMax()
            > 1;
  }

  /** Grants a woken task ahead of others with its priority, if every limit of a claim allows it. */
  public void regrant(Fleet fleet, Task task, Agent agent) {
    Progress now = replica.progress();
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    AgentTasks running = FleetTasks.of(fleet).at(agent.getId());
    // Two grants in one command would have the same fence.
    if (TaskPhase.isReady(task)
        && task.getFence() != now.position()
        && agent.getState() != AgentState.AGENT_STATE_DRAINING
        && !now.holdsBack(agent.getCriticality())
        && !running.isAtPayloadLimit(now.featureLevel())
        && queue.isOpen(now)
        && FleetTasks.of(fleet).suspects().admits(agent, task)
        && queue.mayGrantNext(task, running.freeCapabilities())
        && returns.late(task).isEmpty()
        && claims.reserve(queue, task)) {
      claims.grant(queue, task, agent, task.getGrantedLeaseMillis());
      queue.endTurn(task);
    }
  }

  /** The granted run has recorded something new, so its earlier failures did not stop it. */
  public void progressed(Fleet fleet, Task task) {
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    Task cleared = CrashIsolation.progressed(queue, task);
    if (task.hasSuspicion() || cleared.getAttemptsForgiven() != task.getAttemptsForgiven()) {
      tasks.amend(
          queue, task, cleared.toBuilder().setRevision(replica.progress().position()).build());
    }
  }
}
