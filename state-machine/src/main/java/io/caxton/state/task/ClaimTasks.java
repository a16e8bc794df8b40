package io.caxton.state.task;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.AgentTasks;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.FleetTasks;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.RunningSuspects;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.ClaimTasksResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Optional;
import java.util.Set;

/**
 * Grants ready tasks, as many as are asked for and fit into one answer. All grants of one command
 * have its position as their fence.
 */
final class ClaimTasks {
  /** Tasks that one claim passes on its way, since they are overdue or lack a budget. */
  private static final int OVERDUE_MAX = 1_000;

  private final Replica replica;
  private final TaskStore tasks;
  private final TaskReturns returns;

  ClaimTasks(Replica replica, TaskStore tasks, TaskReturns returns) {
    this.replica = replica;
    this.tasks = tasks;
    this.returns = returns;
  }

  Reply apply(ClaimTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    Agent agent = fleet.agents().get(request.getAgentId());
    if (agent.getState() == AgentState.AGENT_STATE_DRAINING) {
      return Refusals.reply(draining(agent));
    }
    ClaimTasksResponse.Builder response =
        ClaimTasksResponse.newBuilder().setApplied(replica.applied());
    GrantBudget budget = new GrantBudget(replica.work());
    int left =
        replica.progress().holdsBack(agent.getCriticality())
            ? 0
            : Math.max(1, request.getMaxTasks());
    if (request.getTakeTurns() && request.getQueuesCount() > 1) {
      QueueRotation.claim(
          fleet,
          agent.getId(),
          request.getQueuesList(),
          left,
          queue -> claim(queue, agent, request.getLeaseMillis(), 1, budget, response) == 0);
      return Reply.newBuilder().setClaimTasks(response.build()).build();
    }
    int queues = Math.max(1, request.getQueuesCount());
    for (int i = 0; i < queues && left > 0 && !budget.isSpent(); i++) {
      String name = request.getQueuesCount() == 0 ? "" : request.getQueues(i);
      QueueState queue = FleetQueues.of(fleet).get(QueueDefaults.nameOf(name));
      if (queue != null) {
        left = claim(queue, agent, request.getLeaseMillis(), left, budget, response);
      }
    }
    return Reply.newBuilder().setClaimTasks(response.build()).build();
  }

  private int claim(
      QueueState queue,
      Agent agent,
      int leaseMillis,
      int max,
      GrantBudget budget,
      ClaimTasksResponse.Builder into) {
    int left = max;
    int overdue = 0;

    AgentTasks running = FleetTasks.of(queue.fleet()).at(agent.getId());
    Set<String> capabilities = queue.asksForCapabilities() ? running.freeCapabilities() : Set.of();
    while (left > 0
        && !budget.isSpent()
        && overdue < OVERDUE_MAX
        && !replica.work().isReached()
        && !running.isAtPayloadLimit(replica.progress().featureLevel())
        && queue.isOpen(replica.progress())) {
      Task task = queue.firstReady(capabilities, agent.getVersion());
      if (task == null) {
        break;
      }
      if (tasks.applyDeclaredOptions(queue, task)) {
        overdue++;
        continue;
      }
      Optional<FailureCause> late = returns.late(task);
      if (late.isPresent()) {
        returns.endLate(queue, task, late.get());
        overdue++;
      } else if (task.getCapsCount() > 0
          && tasks.followers().stream().anyMatch(each -> each.exceedsCap(queue.fleet(), task))) {
        returns.endLate(queue, task, FailureCause.CAP_REACHED);
        overdue++;
      } else if (!FleetTasks.of(queue.fleet()).suspects().admits(agent, task)) {
        tasks.replace(queue, task, CrashIsolation.postponed(replica.progress(), task));
        overdue++;
      } else if (!reserve(queue, task) || grantToOwner(queue, task, agent)) {
        overdue++;
      } else {
        Task granted = grant(queue, task, agent, leaseMillis);
        replica.output().addGranted(budget.spend(queue.fleet(), granted));
        into.addGrants(Grants.remaining(granted, replica.progress().tick()));
        left--;
        if (running.isFull(task.getCapability())) {
          capabilities = running.freeCapabilities();
        }
      }
      // Also without a grant: a tenant that is out of budget must not hold up the others.
      queue.endTurn(task);
    }
    return left;
  }

  /** Returns whether the task went to another agent, which has a call of its run in progress. */
  private boolean grantToOwner(QueueState queue, Task task, Agent claimant) {
    if (task.getRunId().isEmpty()) {
      return false;
    }
    Optional<Agent> owner =
        tasks.followers().stream()
            .flatMap(follower -> follower.notifyOwner(queue.fleet(), task).stream())
            .filter(
                agent ->
                    !agent.getId().equals(claimant.getId()) && canTake(queue.fleet(), agent, task))
            .findFirst();
    owner.ifPresent(agent -> grant(queue, task, agent, task.getGrantedLeaseMillis()));
    return owner.isPresent();
  }

  private boolean canTake(Fleet fleet, Agent agent, Task task) {
    AgentTasks running = FleetTasks.of(fleet).at(agent.getId());
    return !running.isAtPayloadLimit(replica.progress().featureLevel())
        && (task.getCapability().isEmpty()
            || running.freeCapabilities().contains(task.getCapability()));
  }

  boolean reserve(QueueState queue, Task task) {
    return task.getChargesCount() == 0
        || tasks.followers().stream().allMatch(follower -> follower.reserve(queue.fleet(), task));
  }

  Task grant(QueueState queue, Task task, Agent agent, int leaseMillis) {
    Progress now = replica.progress();
    int lease = leaseMillis != 0 ? leaseMillis : task.getLeaseMillis();
    lease = lease != 0 ? lease : queue.policy().leaseMillis();
    int attempt = task.getAttemptsCharged() + 1;
    long until = Leases.until(now.tick(), lease, now.tick(), task);
    Task.Builder next = task.toBuilder();
    if (task.getVersion().isEmpty()) {
      next.setVersion(agent.getVersion());
    }
    if (task.hasSuspicion()) {
      next.getSuspicionBuilder().setProcess(RunningSuspects.process(agent));
    }
    Task granted =
        next.setState(
                TaskPhase.isCompensating(task)
                    ? TaskState.TASK_STATE_COMPENSATING
                    : TaskState.TASK_STATE_RUNNING)
            .setAttempt(attempt)
            .clearSpent()
            .clearUndecryptable()
            .setFence(now.position())
            .setAgentId(agent.getId())
            .setAgentEpoch(agent.getEpoch())
            .setGrantedLeaseMillis(lease)
            .setLeaseUntilTick(until)
            .setGrantedTick(now.tick())
            .setRevision(now.position())
            .build();
    tasks.replace(queue, task, granted);
    return granted;
  }

  private static Refusal draining(Agent agent) {
    return Refusals.of(
        ErrorReason.AGENT_DRAINING,
        "agent \"" + agent.getId() + "\" drains",
        "epoch",
        Long.toString(agent.getEpoch()));
  }
}
