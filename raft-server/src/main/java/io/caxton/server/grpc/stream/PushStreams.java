package io.caxton.server.grpc.stream;

import io.caxton.state.result.Effect;
import io.caxton.v1.Agent;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.RunOutcomes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The streams that this leader pushes to, so that they can be ended. Thread-safe. */
public final class PushStreams {
  private final Set<PushStream<?>> open = new LinkedHashSet<>();
  private final Map<PushStream.Agent, List<PushStream<?>>> byAgent = new HashMap<>();

  synchronized void register(PushStream<?> stream) {
    open.add(stream);
  }

  synchronized void unregister(PushStream<?> stream) {
    open.remove(stream);
  }

  synchronized void index(PushStream.Agent agent, PushStream<?> stream) {
    byAgent.computeIfAbsent(agent, first -> new ArrayList<>()).add(stream);
  }

  synchronized void unindex(PushStream.Agent agent, PushStream<?> stream) {
    byAgent.get(agent).remove(stream);
    byAgent.remove(agent, List.of());
  }

  public void cancelled(Effect.GrantCancelled grant) {
    HeldGrant held =
        HeldGrant.newBuilder().setTaskId(grant.taskId()).setFence(grant.fence()).build();
    of(new PushStream.Agent(grant.fleet(), grant.agentId(), grant.epoch()))
        .forEach(stream -> stream.cancelled(held));
  }

  public void changed(Effect.RunChanged run, Optional<RunOutcomes> resumed) {
    HeldGrant held = HeldGrant.newBuilder().setTaskId(run.taskId()).setFence(run.fence()).build();
    of(new PushStream.Agent(run.fleet(), run.agentId(), run.epoch()))
        .forEach(stream -> stream.changed(held, resumed));
  }

  /** False for an agent without a stream of grants on this node, which may claim from any queue. */
  public boolean servesOnlyOtherQueues(String fleet, Agent agent, String queue) {
    List<String> queues =
        of(new PushStream.Agent(fleet, agent.getId(), agent.getEpoch())).stream()
            .flatMap(stream -> stream.queues().stream())
            .toList();
    return !queues.isEmpty() && !queues.contains(queue);
  }

  /** Whether the agent has a stream of grants on this node, but no credit. */
  public boolean isFull(String fleet, Agent agent) {
    List<PushStream<?>> own =
        of(new PushStream.Agent(fleet, agent.getId(), agent.getEpoch())).stream()
            .filter(stream -> !stream.queues().isEmpty())
            .toList();
    return !own.isEmpty() && own.stream().allMatch(PushStream::isFull);
  }

  /** Call this every second. */
  public void look() {
    all().forEach(PushStream::checkLimit);
  }

  private synchronized List<PushStream<?>> of(PushStream.Agent agent) {
    return List.copyOf(byAgent.getOrDefault(agent, List.of()));
  }

  /**
   * One that nobody reads any more would take what this one is owed: a broken connection may look
   * alive for long. When this returns, the older ones propose nothing more.
   */
  void endOlder(PushStream<?> opened) {
    all().stream()
        .filter(stream -> stream != opened && stream.pushesTheSameAs(opened))
        .forEach(PushStream::replace);
  }

  /** The agent's epoch and all before it are over: its streams end. */
  public void epochEnded(String fleet, String agentId, long epoch) {
    all().stream().filter(s -> s.isOf(fleet, agentId, epoch)).forEach(PushStream::endEpoch);
  }

  /** Once for each stream; one that was not opened yet is not counted. */
  public List<ConnectedAgent> agents() {
    return all().stream().map(PushStream::agent).flatMap(Optional::stream).toList();
  }

  /** This node does not lead any more: everybody is sent on. */
  public void sendAway() {
    all().forEach(PushStream::sendAway);
  }

  /** A copy: a stream is asked without our lock, for it calls us under its own. */
  private synchronized List<PushStream<?>> all() {
    return List.copyOf(open);
  }
}
