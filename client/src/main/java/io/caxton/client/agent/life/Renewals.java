package io.caxton.client.agent.life;

import io.caxton.client.CaxtonException;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Renewal;
import io.caxton.v1.Renewed;
import java.util.OptionalLong;

/** Renews the agent's lease every third of it, one request at a time. */
final class Renewals {
  private static final long PAUSE_NANOS = 100_000_000;

  private final AgentLife agent;
  private final long intervalNanos;
  private final SentCalls accepted;

  // Guarded by this.
  private OptionalLong sentNanos = OptionalLong.empty();
  private long dueNanos;

  Renewals(AgentLife agent, long registeredNanos, long registeredPosition) {
    this.agent = agent;
    intervalNanos = agent.config().registration().getLeaseMillis() * 1_000_000L / 3;
    dueNanos = registeredNanos + intervalNanos;
    accepted = new SentCalls(registeredNanos, registeredPosition);
  }

  /** Sends a renewal if it is time and none is under way. */
  void sendIfDue(long nowNanos) {
    synchronized (this) {
      if (sentNanos.isPresent() || nowNanos - dueNanos < 0) {
        return;
      }
      sentNanos = OptionalLong.of(nowNanos);
      dueNanos = nowNanos + intervalNanos;
    }
    Renewal renewal =
        Renewal.newBuilder()
            .setAgentId(agent.identity().agentId())
            .setEpoch(agent.identity().epoch())
            .setListsHeldFences(true)
            .addAllHeldGrants(agent.runs().heldGrants())
            .build();
    agent
        .agents()
        .renew(renewal)
        .whenComplete(
            (renewed, failure) -> {
              if (failure == null) {
                accepted.executed(nowNanos, renewed.position());
                renewed(nowNanos, renewed.renewed());
              } else {
                failed(failure);
              }
            });
  }

  private void renewed(long requestSentNanos, Renewed renewed) {
    agent.lease().accepted(requestSentNanos, renewed.getLeaseMillis());
    agent.counters().renewals.increment();
    renewed.getLostGrantsList().forEach(lost -> agent.runs().lost(GrantKey.of(lost)));
    agent.runs().redelivered(renewed.getMissingGrantsList());
    synchronized (this) {
      sentNanos = OptionalLong.empty();
    }
  }

  private void failed(Throwable failure) {
    synchronized (this) {
      sentNanos = OptionalLong.empty();
      dueNanos = agent.nanoTime() + Math.min(PAUSE_NANOS, intervalNanos);
    }
    if (failure instanceof CaxtonException refusal && !agent.endsWith(refusal)) {
      if (refusal.reason() == ErrorReason.NOT_FOUND
          || refusal.reason() == ErrorReason.PERMISSION_DENIED) {
        agent.forgotten(refusal);
      }
    }
  }

  /** When a grant of this fence cannot have been made yet. */
  long lastBefore(long fence) {
    return accepted.lastBefore(fence);
  }

  /** When the renewal under way was sent. */
  synchronized OptionalLong sentNanos() {
    return sentNanos;
  }
}
