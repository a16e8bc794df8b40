package io.caxton.server.node.time;

import io.caxton.server.engine.Engine;
import io.caxton.server.grpc.Api;
import io.caxton.server.grpc.stream.ConnectedAgent;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.ExtendTasksRequest;
import io.caxton.v1.Extension;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.Renewal;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Who lives on while time is made to pass, and who works. An agent that has a stream open is alive,
 * and would have renewed its lease all the time; one that only made calls is lost when its lease
 * ends, if the caller lets leases expire.
 */
final class Attendance {
  /** An agent registers first, and opens its streams then. */
  private static final long NEWCOMER_MILLIS = 500;

  private static final long LOOK_NANOS = 1_000_000;

  /** As long as a queue may keep anything. */
  private static final long RETENTION_MILLIS = 31_536_000_000L;

  /** What a worker sets on the queue of a workflow, together with keep_payload. */
  private static final long WORKFLOW_RETENTION_MILLIS = 604_800_000;

  /** One epoch of an agent. */
  record Instance(String fleet, String id, long epoch) {}

  private final Engine engine;
  private final Api api;
  private final Set<Instance> silent = ConcurrentHashMap.newKeySet();

  Attendance(Engine engine, Api api) {
    this.engine = engine;
    this.api = api;
  }

  /** The instance that is there now; the next one under this id is another matter. */
  void silence(String agentId) {
    State state = engine.views().newest();
    for (String fleet : state.fleets()) {
      state.agent(fleet, agentId).ifPresent(agent -> silent.add(key(fleet, agent)));
    }
  }

  /** Waits for the streams of those that have just registered. */
  void awaitNewcomers() {
    long began = System.nanoTime();
    while (System.nanoTime() - began < NEWCOMER_MILLIS * 1_000_000 && hasNewcomer()) {
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  private boolean hasNewcomer() {
    State state = engine.views().newest();
    Set<Instance> connected = connected();
    return state.fleets().stream()
        .anyMatch(
            fleet ->
                state.agents(fleet).values().stream()
                    .anyMatch(
                        agent ->
                            agent.getLeaseUntilTick() > 0
                                && !connected.contains(key(fleet, agent))
                                && state.runningTasks(fleet, agent.getId()) == 0
                                && state.wallMillis() - agent.getRegisteredWallMillis()
                                    < NEWCOMER_MILLIS));
  }

  /** The tick at which the first agent is lost that nobody keeps alive, or Long.MAX_VALUE. */
  long nextLossTick(boolean expireLeases) {
    State state = engine.views().newest();
    Set<Instance> connected = connected();
    long next = Long.MAX_VALUE;
    for (String fleet : state.fleets()) {
      for (Agent agent : state.agents(fleet).values()) {
        if (agent.getLeaseUntilTick() > 0 && !isAlive(fleet, agent, connected, expireLeases)) {
          next = Math.min(next, agent.getLeaseUntilTick());
        }
      }
    }
    return next;
  }

  /** What would have kept everybody there until now, and what has ended for a test to look at. */
  List<Command> keepAlive(boolean expireLeases) {
    State state = engine.views().newest();
    Set<Instance> connected = connected();
    List<Command> commands = new ArrayList<>();
    for (String fleet : state.fleets()) {
      RenewAgentsRequest.Builder renew = RenewAgentsRequest.newBuilder().setFleet(fleet);
      for (Agent agent : state.agents(fleet).values()) {
        if (agent.getLeaseUntilTick() > 0 && isAlive(fleet, agent, connected, expireLeases)) {
          renew.addRenewals(
              Renewal.newBuilder().setAgentId(agent.getId()).setEpoch(agent.getEpoch()));
        }
      }
      // A test suite leaves hundreds of idle fleets, and this runs for every timer.
      if (renew.getRenewalsCount() > 0) {
        commands.add(Command.newBuilder().setRenewAgents(renew).build());
      }
      state.queues(fleet).values().stream()
          .filter(Attendance::hasDefaultRetention)
          .map(queue -> keepEnded(fleet, queue))
          .forEach(commands::add);
    }
    for (long session : state.sessions().keySet()) {
      commands.add(
          Command.newBuilder()
              .setKeepSession(KeepSessionRequest.newBuilder().setSessionId(session))
              .build());
    }
    return commands;
  }

  /** Extends the lease of every running task, up to its timeout; 0 means by the granted length. */
  List<Command> extendGrants(int leaseMillis) {
    State state = engine.views().newest();
    return state.fleets().stream()
        .filter(fleet -> hasRunningTasks(state, fleet))
        .flatMap(
            fleet ->
                state
                    .tasks(fleet)
                    .scan(IndexKey.of(TaskKeys.GRANTED).build())
                    .map(task -> extend(fleet, task, leaseMillis)))
        .toList();
  }

  private static boolean hasRunningTasks(State state, String fleet) {
    return state.agents(fleet).keySet().stream().anyMatch(id -> state.runningTasks(fleet, id) > 0);
  }

  private static Command extend(String fleet, Task task, int leaseMillis) {
    Extension.Builder extension =
        Extension.newBuilder()
            .setTaskId(task.getId())
            .setFence(task.getFence())
            .setLeaseMillis(leaseMillis);
    return Command.newBuilder()
        .setExtendTasks(
            ExtendTasksRequest.newBuilder()
                .setFleet(fleet)
                .setAgentId(task.getAgentId())
                .setEpoch(task.getAgentEpoch())
                .addExtensions(extension))
        .build();
  }

  private static boolean hasDefaultRetention(Queue queue) {
    return queue.getRetentionMillis() == 0
        || (queue.getKeepPayload() && queue.getRetentionMillis() == WORKFLOW_RETENTION_MILLIS);
  }

  private static Command keepEnded(String fleet, Queue queue) {
    Queue.Builder kept =
        Queue.newBuilder()
            .setName(queue.getName())
            .setLeaseMillis(queue.getLeaseMillis())
            .setRetentionMillis(RETENTION_MILLIS)
            .setRetentionTasks(queue.getRetentionTasks())
            .setTasksMax(queue.getTasksMax())
            .setRunningMax(queue.getRunningMax())
            .setRunningMaxPerKey(queue.getRunningMaxPerKey())
            .setRateTasks(queue.getRateTasks())
            .setRatePeriodMillis(queue.getRatePeriodMillis())
            .setDeadRetentionMillis(
                queue.getDeadRetentionMillis() == 0
                    ? RETENTION_MILLIS
                    : queue.getDeadRetentionMillis())
            .setDeadTasksMax(queue.getDeadTasksMax())
            .setKeepPayload(queue.getKeepPayload())
            .setCriticality(queue.getCriticality());
    if (queue.hasRetry()) {
      kept.setRetry(queue.getRetry());
    }
    return Command.newBuilder()
        .setPutQueue(PutQueueRequest.newBuilder().setFleet(fleet).setQueue(kept))
        .build();
  }

  private boolean isAlive(
      String fleet, Agent agent, Set<Instance> connected, boolean expireLeases) {
    return (!expireLeases || connected.contains(key(fleet, agent)))
        && !silent.contains(key(fleet, agent));
  }

  /** Agents that have something in hand, or on its way to them. */
  Set<Instance> busy() {
    long position = engine.position();
    List<ConnectedAgent> agents = api.agents();
    State state = engine.views().newest();
    boolean moving = state.position() != position;
    Set<Instance> busy = new HashSet<>();
    for (ConnectedAgent agent : agents) {
      if (moving || !agent.waiting() || holdsSomething(state, agent)) {
        busy.add(new Instance(agent.fleet(), agent.agentId(), agent.epoch()));
      }
    }
    return busy;
  }

  private static boolean holdsSomething(State state, ConnectedAgent agent) {
    return state.runningTasks(agent.fleet(), agent.agentId()) > 0
        || state.hasOfferedRun(agent.fleet(), agent.agentId(), agent.epoch())
        || state
            .inbox(agent.fleet())
            .scan(InboxKeys.prefix(InboxKeys.DELIVERED, agent.agentId()))
            .anyMatch(message -> message.getDeliveredEpoch() == agent.epoch());
  }

  private Set<Instance> connected() {
    Set<Instance> connected = new HashSet<>();
    for (ConnectedAgent agent : api.agents()) {
      connected.add(new Instance(agent.fleet(), agent.agentId(), agent.epoch()));
    }
    return connected;
  }

  private static Instance key(String fleet, Agent agent) {
    return new Instance(fleet, agent.getId(), agent.getEpoch());
  }
}
