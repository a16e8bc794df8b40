package io.caxton.state.commit;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.CompleteTasks;
import io.caxton.state.value.Stamp;
import io.caxton.v1.Agent;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import java.util.Optional;

/**
 * Commits a step that was taken apart. Its epoch may be over: what it ends says whether it is still
 * the agent's to end.
 */
public final class LateCommit {
  private final Commit commit;
  private final CompleteTasks completes;

  LateCommit(Commit commit, CompleteTasks completes) {
    this.commit = commit;
    this.completes = completes;
  }

  /** Empty if it counts now. Else nothing has changed, but that a late result may be parked. */
  public Optional<Refusal> apply(Fleet fleet, CommitRequest step, Stamp stamp) {
    Agent agent = fleet.agents().get(step.getAgentId());
    if (agent == null) {
      return Optional.of(Refusals.notFound("agent", fleet.name(), step.getAgentId()));
    }
    if (step.hasExpectedLastSeq() && agent.getEpoch() != step.getEpoch()) {
      return refused(
          fleet,
          step,
          Refusals.of(
              ErrorReason.STALE_EPOCH,
              "a newer instance has begun without it, and the agent's state declares no merge"));
    }
    return commit.applyLate(fleet, step, stamp).flatMap(why -> refused(fleet, step, why));
  }

  private Optional<Refusal> refused(Fleet fleet, CommitRequest step, Refusal why) {
    step.getCompletionsList()
        .forEach(late -> completes.parkIfLate(fleet, step.getAgentId(), step.getEpoch(), late));
    return Optional.of(why);
  }
}
