package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.task.Grants;
import io.caxton.state.wait.Suspensions;
import io.caxton.v1.Agent;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.Task;
import java.util.Optional;

/** Gives a run back to its agent in the command that ends a short wait, which saves a write. */
record PromptResumes(Replica replica, Suspensions suspensions, RunStore runs, AwaitItems items) {
  /** Unlike a reply, a push is not stored. */
  private static final int PUSHED_BYTES_MAX = 64 << 10;

  void resume(Fleet fleet, String taskId) {
    Optional<StoredSuspension> offered =
        suspensions
            .find(fleet, taskId)
            .filter(terms -> terms.getOffered() && Suspensions.takesWork(fleet, terms));
    if (offered.isEmpty() || replica.work().isExhausted() || !grant(fleet, taskId, offered.get())) {
      suspensions.notifyAgent(fleet, taskId);
    }
  }

  private boolean grant(Fleet fleet, String taskId, StoredSuspension terms) {
    Task task = replica.work().read(fleet.tasks().get(taskId));
    Agent agent = fleet.agents().get(terms.getAgentId());
    if (!items.grants().mayGoUnseen(fleet, task, agent)) {
      return false;
    }
    StoredRun run = replica.work().read(runs.rows.get(fleet, task.getRunId()));
    suspensions.wake(
        fleet,
        taskId,
        terms.toBuilder()
            .setPromptFence(replica.progress().position())
            .setPromptEntries(run.getEffects())
            .setPromptLeaseTick(agent.getLeaseUntilTick())
            .build());
    items.grants().regrant(fleet, fleet.tasks().get(taskId), agent);
    Task granted = fleet.tasks().get(taskId);
    if (!TaskPhase.isGranted(granted)) {
      return false;
    }
    RunOutcomes outcomes =
        items
            .outcomes(fleet, run, terms.getSeen(), PUSHED_BYTES_MAX, PUSHED_BYTES_MAX)
            .setUnblocked(true)
            .setGrant(Grants.remaining(granted, replica.progress().tick()))
            .build();
    replica
        .output()
        .add(new Effect.RunResumed(Suspensions.changed(fleet, taskId, terms), outcomes));
    return true;
  }
}
