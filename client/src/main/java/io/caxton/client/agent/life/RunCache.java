package io.caxton.client.agent.life;

import io.caxton.v1.Grant;
import io.caxton.v1.HeldGrant;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the invocations of an agent by task, and limits those that are suspended. */
final class RunCache {
  private final AgentLife agent;
  private final Map<String, RunHost> byTask = new ConcurrentHashMap<>();

  // Guarded by this. Pinned runs have more state than their histories, so they have their own
  // limit.
  private final SequencedSet<RunHost> plain = new LinkedHashSet<>();
  private final SequencedSet<RunHost> pinned = new LinkedHashSet<>();

  RunCache(AgentLife agent) {
    this.agent = agent;
  }

  void register(String taskId, RunHost host) {
    byTask.put(taskId, host);
  }

  void unregister(String taskId, RunHost host) {
    byTask.remove(taskId, host);
  }

  synchronized void add(RunHost host, boolean pin, int size) {
    SequencedSet<RunHost> hosts = pin ? pinned : plain;
    hosts.add(host);
    if (agent.closedToGrants()) {
      host.evict();
    } else if (hosts.size() > (pin ? Math.max(size, CachedHandler.CACHED_RUNS_DEFAULT) : size)) {
      hosts.removeFirst().evict();
    }
  }

  synchronized void remove(RunHost host) {
    plain.remove(host);
    pinned.remove(host);
  }

  synchronized void evictAll() {
    plain.forEach(RunHost::evict);
    pinned.forEach(RunHost::evict);
  }

  /** Returns whether a suspended handler takes care of this grant. */
  boolean offer(Grant grant) {
    RunHost host = byTask.get(grant.getTaskId());
    return host != null && host.offer(grant);
  }

  /** The cluster reports that a run's wait has ended. */
  void changed(HeldGrant run) {
    RunHost host = byTask.get(run.getTaskId());
    if (host == null || !host.changed()) {
      agent.line().decline(run);
    }
  }

  /** Changes are not reported while the agent has no stream. */
  void refresh() {
    byTask.values().forEach(RunHost::refresh);
  }
}
