package io.caxton.client.agent.life;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.client.agent.effect.Pin;
import io.caxton.client.envelope.PayloadFields;
import io.caxton.v1.Grant;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.RunOutcomes;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Finds the invocations of an agent by task, and limits those that are suspended. */
final class RunCache {
  private static final long RECALL_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long RECALL_CHECK_MILLIS = 10;

  private final AgentLife agent;
  private final Map<String, RunHost> byTask = new ConcurrentHashMap<>();

  /** Oldest first, and with a limit for each pin. Guarded by this. */
  private final SetMultimap<Pin, RunHost> parked = LinkedHashMultimap.create();

  /** Only these calls may be evicted, so that a burst of short waits repeats nothing. */
  private final Set<RunHost> oldCalls = new HashSet<>();

  /** The history sizes of the handlers that are not pinned, oldest first. */
  private final SequencedMap<RunHost, Long> sizes = new LinkedHashMap<>();

  private long bytes;
  private boolean closed;

  RunCache(AgentLife agent) {
    this.agent = agent;
  }

  void register(String taskId, RunHost host) {
    byTask.put(taskId, host);
  }

  void unregister(String taskId, RunHost host) {
    byTask.remove(taskId, host);
  }

  synchronized void add(RunHost host, Pin pin, int size, long historyBytes, long bytesMax) {
    Set<RunHost> hosts = parked.get(pin);
    hosts.add(host);
    if (pin == Pin.CALL ? closed || agent.over() : agent.closedToGrants()) {
      host.evict();
    }
    if (pin == Pin.NOTHING) {
      sizes.put(host, historyBytes);
      bytes += historyBytes;
    }
    while (bytes > bytesMax) {
      RunHost oldest = historyBytes > bytesMax ? host : sizes.firstEntry().getKey();
      bytes -= sizes.remove(oldest);
      oldest.evict();
    }
    while (hosts.size() > limit(pin, size)) {
      RunHost oldest = hosts.iterator().next();
      if (pin == Pin.CALL && !oldCalls.contains(oldest)) {
        break;
      }
      remove(oldest, pin);
      oldest.evict();
    }
  }

  /** The handler has waited for a long time. A call in progress does not expire. */
  synchronized void age(RunHost host, Pin pin) {
    if (pin == Pin.NOTHING) {
      host.evict();
    } else if (pin == Pin.CALL) {
      oldCalls.add(host);
    }
  }

  synchronized boolean hasRoomForCall(int size) {
    return parked.get(Pin.CALL).size() - oldCalls.size() < limit(Pin.CALL, size);
  }

  private static int limit(Pin pin, int size) {
    return pin == Pin.NOTHING ? size : Math.max(size, CachedHandler.CACHED_RUNS_DEFAULT);
  }

  synchronized void remove(RunHost host, Pin pin) {
    parked.remove(pin, host);
    oldCalls.remove(host);
    bytes -= Objects.requireNonNullElse(sizes.remove(host), 0L);
  }

  /** Takes the grants back for calls in progress, so that they have the grace period too. */
  void recallCalls() {
    long end = System.nanoTime() + RECALL_NANOS;
    List<RunHost> calls = byTask.values().stream().filter(RunHost::hasSuspendedCall).toList();
    calls.forEach(RunHost::wanted);
    while (calls.stream().anyMatch(RunHost::hasSuspendedCall) && end - System.nanoTime() > 0) {
      Uninterruptibles.sleepUninterruptibly(RECALL_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  synchronized void evictAll() {
    closed = true;
    parked.values().forEach(RunHost::evict);
  }

  /** Returns whether a suspended handler takes care of this grant. */
  boolean offer(Grant grant) {
    RunHost host = byTask.get(grant.getTaskId());
    return host != null && host.offer(grant);
  }

  /** Precedes {@link #changed} for a run that already has a new grant. */
  void resumed(ByteString serialized, PayloadFields payloads) {
    try {
      RunOutcomes outcomes = payloads.open(RunOutcomes.parseFrom(serialized));
      Optional.ofNullable(byTask.get(outcomes.getGrant().getTaskId()))
          .ifPresent(host -> host.pushed = outcomes);
    } catch (InvalidProtocolBufferException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** The cluster reports that a run's wait has ended. */
  void changed(HeldGrant run) {
    RunHost host = byTask.get(run.getTaskId());
    if ((host == null || !host.changed()) && !hasLaterGrant(run)) {
      agent.line().decline(run);
    }
  }

  /** A handler may resume and end before the report arrives. Its result still needs the grant. */
  private boolean hasLaterGrant(HeldGrant run) {
    return agent.runs().all().stream()
        .anyMatch(task -> task.taskId().equals(run.getTaskId()) && task.fence() > run.getFence());
  }

  /** Changes are not reported while the agent has no stream. */
  void refresh() {
    byTask.values().forEach(RunHost::refresh);
  }
}
