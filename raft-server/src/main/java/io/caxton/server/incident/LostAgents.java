package io.caxton.server.incident;

import io.caxton.state.order.TaskPhase;
import io.caxton.state.result.Effect;
import io.caxton.state.view.State;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.Queue;
import io.caxton.v1.RecoveryRecord;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Follows agents whose leases ended until their tasks run elsewhere. Thread-safe. */
final class LostAgents {
  /** Agents of one fleet that are lost within this time are one incident. */
  private static final long GATHER_MILLIS = 5_000;

  private static final long LOOK_MILLIS = 20;

  private final Reporter reporter;
  // By fleet; guarded by this.
  private final Map<String, Deque<Loss>> gathering = new HashMap<>();

  private record Loss(Effect.AgentLost of, long at) {}

  LostAgents(Reporter reporter) {
    this.reporter = reporter;
    for (Incident row : reporter.open(IncidentKind.INCIDENT_KIND_AGENTS_LOST)) {
      reporter.follow(
          () ->
              reporter.record(
                  row.toBuilder()
                      .setOpen(false)
                      .setRemark("tracking stopped early because the leader changed")));
    }
  }

  synchronized void lost(Effect.AgentLost lost) {
    boolean first = !gathering.containsKey(lost.fleet());
    Deque<Loss> losses =
        gathering.computeIfAbsent(lost.fleet(), fleet -> new ConcurrentLinkedDeque<>());
    losses.add(new Loss(lost, Reporter.nowMillis()));
    if (first) {
      reporter.follow(() -> follow(losses));
    }
  }

  /** False once nothing more joins these. */
  private synchronized boolean gathers(Loss first, Deque<Loss> losses) {
    if (Reporter.nowMillis() - first.at < GATHER_MILLIS) {
      return true;
    }
    gathering.remove(first.of.fleet(), losses);
    return false;
  }

  private void follow(Deque<Loss> losses) {
    Loss first = losses.getFirst();
    int lease = first.of.agent().getLeaseMillis();
    Incident.Builder row =
        reporter.row(
            IncidentKind.INCIDENT_KIND_AGENTS_LOST,
            first.of.fleet() + "/" + first.of.agent().getId(),
            lease);
    long patience = row.getObjectiveMillis();
    IncidentPhases.Builder phases = IncidentPhases.newBuilder().setDiscoveryMillis(lease);
    reporter.record(
        row.setObjectiveMillis(lease + patience)
            .setPhases(phases)
            .setOpen(true)
            .setAgents(1)
            .setTasks(first.of.tasks().size()));
    List<Effect.AgentLost> settled = new ArrayList<>();
    while (gathers(first, losses) || !losses.isEmpty()) {
      Loss next = losses.peek();
      long waited = next == null ? 0 : Reporter.nowMillis() - next.at;
      if (next == null || (waited <= patience && hasWaitingTask(next.of))) {
        reporter.pause(LOOK_MILLIS);
        continue;
      }
      settled.add(losses.remove().of);
      if (!next.of.tasks().isEmpty()) {
        phases.setRedistributionMillis(Math.max(phases.getRedistributionMillis(), waited));
      }
    }
    if (phases.getRedistributionMillis() > patience) {
      row.setRemark("some of the released tasks were not claimed by any agent");
    }
    // Tasks wait while agents recover: that time counts once.
    long recovery = settled.stream().mapToLong(this::recoveryMillis).max().orElse(0);
    phases
        .setReconciliationMillis(recovery)
        .setRedistributionMillis(Math.max(0, phases.getRedistributionMillis() - recovery))
        .setResumptionMillis(reporter.writeMillis());
    reporter.record(
        row.setOpen(false)
            .setPhases(phases)
            .setAgents(settled.size())
            .setTasks(settled.stream().mapToLong(lost -> lost.tasks().size()).sum()));
  }

  /** What waits for an answer or in a paused queue does not wait for an agent. */
  private boolean hasWaitingTask(Effect.AgentLost lost) {
    State state = reporter.node().state().get();
    return lost.tasks().stream()
        .flatMap(task -> state.taskRow(lost.fleet(), task.getTaskId()).stream())
        .filter(
            task ->
                task.getWaitsFor().isEmpty()
                    && !state
                        .queues(lost.fleet())
                        .getOrDefault(task.getQueue(), Queue.getDefaultInstance())
                        .getPaused())
        .anyMatch(task -> task.getFence() < lost.position() && !TaskPhase.isFinished(task));
  }

  /** 0 unless it is back. */
  private long recoveryMillis(Effect.AgentLost lost) {
    return reporter
        .node()
        .state()
        .get()
        .recovery(lost.fleet(), lost.agent().getId())
        .filter(last -> last.getEpoch() > lost.agent().getEpoch() && last.getCommittedTick() > 0)
        .map(RecoveryRecord::getTookMillis)
        .orElse(0L);
  }
}
