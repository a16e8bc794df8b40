package io.caxton.state.wait;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Suspend;
import io.caxton.v1.Task;
import java.util.Optional;

/**
 * Remembers which agent still has the handler of a suspended run. A woken run is offered to that
 * agent instead of being granted to it, so an agent that has died costs a short delay but no
 * attempt.
 */
public final class Suspensions implements TaskFollower {
  private static final long OFFER_MILLIS = 2_000;

  private final Replica replica;
  private final IndexedRows<StoredWait> rows;
  private final Waits waits;

  Suspensions(Replica replica, IndexedRows<StoredWait> rows, Waits waits) {
    this.replica = replica;
    this.rows = rows;
    this.waits = waits;
    replica
        .backlog()
        .on(
            StoredJob.Kind.KIND_WAKE_PROVISIONAL_RUNS,
            (fleet, instance, cursor) -> wakeProvisional(fleet, instance));
  }

  public Optional<StoredSuspension> find(Fleet fleet, String subject) {
    return row(fleet, subject).map(StoredWait::getSuspension);
  }

  private Optional<StoredWait> row(Fleet fleet, String subject) {
    return Optional.ofNullable(rows.get(fleet, WaitKeys.suspensionId(subject)));
  }

  public void begin(Fleet fleet, String subject, Agent agent, long fence, Suspend terms) {
    row(fleet, subject).ifPresent(row -> end(fleet, row, agent.getId()));
    if (terms.getCached() || terms.getProvisionalMillis() != 0 || terms.getWakeMillis() != 0) {
      put(
          fleet,
          subject,
          StoredSuspension.newBuilder()
              .setAgentId(agent.getId())
              .setEpoch(agent.getEpoch())
              .setFence(fence)
              .setCached(terms.getCached())
              .setProvisionalWallMillis(after(terms.getProvisionalMillis()))
              .setDueWallMillis(after(terms.getWakeMillis())));
    }
  }

  /** Returns whether the woken subject stays suspended until its agent resumes it. */
  boolean offer(Fleet fleet, String subject) {
    Optional<StoredSuspension> cached =
        find(fleet, subject).filter(terms -> terms.getCached() && takesWork(fleet, terms));
    cached.ifPresent(
        terms -> {
          put(
              fleet,
              subject,
              terms.toBuilder().setOffered(true).setDueWallMillis(after(OFFER_MILLIS)));
          notifyAgent(fleet, subject, terms);
        });
    return cached.isPresent();
  }

  private static boolean takesWork(Fleet fleet, StoredSuspension terms) {
    return AgentGuard.checkActive(fleet, fleet.name(), terms.getAgentId(), terms.getEpoch())
            .isEmpty()
        && fleet.agents().get(terms.getAgentId()).getState() != AgentState.AGENT_STATE_DRAINING;
  }

  /** Lets any agent claim the task. */
  public void wake(Fleet fleet, String taskId, StoredSuspension terms) {
    put(
        fleet,
        taskId,
        terms.toBuilder().clearOffered().clearDueWallMillis().clearProvisionalWallMillis());
    Task task = replica.work().read(fleet.tasks().get(taskId));
    if (!TaskPhase.isGranted(task) && !task.getWaitsFor().isEmpty()) {
      waits.clear(fleet, taskId);
    }
  }

  /** The agent no longer has the handler. The run wakes after the delay at the latest. */
  public void evict(Fleet fleet, String taskId, StoredSuspension terms, long delayMillis) {
    long due = terms.getDueWallMillis() == 0 ? Long.MAX_VALUE : terms.getDueWallMillis();
    put(
        fleet,
        taskId,
        terms.toBuilder().clearCached().setDueWallMillis(Math.min(due, after(delayMillis))));
  }

  public boolean sweepFirst() {
    return rows.sweepFirst(this::due);
  }

  private void due(Fleet fleet, StoredWait row) {
    String subject = row.getSubject();
    if (row.getSuspension().getOffered()) {
      wake(fleet, subject, row.getSuspension());
      return;
    }
    if (Waits.isMessage(subject)) {
      rows.remove(fleet, row);
    } else {
      put(fleet, subject, row.getSuspension().toBuilder().clearDueWallMillis());
    }
    waits.wakeSubject(fleet, subject);
  }

  public void rebuild(Fleet fleet) {
    rows.rebuild(fleet);
  }

  @Override
  public void grantEnded(Fleet fleet, Task task) {
    row(fleet, task.getId())
        .filter(row -> row.getSuspension().getFence() != task.getFence())
        .ifPresent(row -> end(fleet, row, task.getAgentId()));
  }

  @Override
  public void taskEnded(Fleet fleet, Task task) {
    if (!task.getRunId().isEmpty()) {
      row(fleet, task.getId()).ifPresent(row -> end(fleet, row, ""));
    }
  }

  @Override
  public void agentEnded(Fleet fleet, Agent agent) {
    String instance = WaitKeys.instance(agent.getId(), agent.getEpoch());
    if (rows.first(fleet, WaitKeys.provisional(instance)) != null) {
      replica.backlog().add(fleet, StoredJob.Kind.KIND_WAKE_PROVISIONAL_RUNS, instance, "");
    }
  }

  private void wakeProvisional(Fleet fleet, String instance) {
    while (!replica.work().isExhausted()) {
      StoredWait row = rows.first(fleet, WaitKeys.provisional(instance));
      if (row == null) {
        return;
      }
      StoredSuspension terms = row.getSuspension();
      if (terms.getProvisionalWallMillis() >= replica.progress().wallMillis()) {
        wake(fleet, row.getSubject(), terms.toBuilder().clearCached().build());
      } else {
        put(fleet, row.getSubject(), terms.toBuilder().clearProvisionalWallMillis());
      }
    }
    replica.backlog().add(fleet, StoredJob.Kind.KIND_WAKE_PROVISIONAL_RUNS, instance, "");
  }

  /** An agent other than the one that has the task now must drop its cached handler. */
  private void end(Fleet fleet, StoredWait row, String holder) {
    rows.remove(fleet, row);
    if (row.getSuspension().getCached() && !row.getSuspension().getAgentId().equals(holder)) {
      notifyAgent(fleet, row.getSubject(), row.getSuspension());
    }
  }

  private void notifyAgent(Fleet fleet, String taskId, StoredSuspension terms) {
    replica
        .output()
        .add(
            new Effect.RunChanged(
                fleet.name(), terms.getAgentId(), terms.getEpoch(), taskId, terms.getFence()));
  }

  private void put(Fleet fleet, String subject, StoredSuspension.Builder terms) {
    rows.put(
        fleet,
        StoredWait.newBuilder()
            .setSubject(subject)
            .setOrder(replica.progress().nextOrder())
            .setSuspension(terms)
            .build());
  }

  private long after(long millis) {
    return millis == 0 ? 0 : replica.progress().wallMillis() + millis;
  }
}
