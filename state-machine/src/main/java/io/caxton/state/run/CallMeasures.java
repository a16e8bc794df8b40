package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.result.RunMeasure;
import io.caxton.state.wait.Waits;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.List;

/**
 * Reports failed and charged calls for the metrics. Its reads must not count toward the work limit,
 * because that would change the results of released commands.
 */
final class CallMeasures {
  private final Replica replica;

  // The last look-up, because one command may end thousands of a run's calls.
  private long position;
  private String lastRunId = "";
  private String queue = "";

  CallMeasures(Replica replica) {
    this.replica = replica;
  }

  void stepRecorded(Fleet fleet, String runId, RecordStep step) {
    if (step.getTries() > 1 || !step.getFailure().isEmpty()) {
      add(fleet, runId, new RunMeasure.StepTried(Math.max(1, step.getTries()), step.getFailure()));
    }
  }

  void ended(Fleet fleet, RecordedEffect effect, EndEffect end) {
    // A failure without a message is a call that was not made.
    if (end.getState() == EffectState.EFFECT_STATE_FAILED && !end.getFailure().isEmpty()) {
      add(fleet, effect.getRunId(), new RunMeasure.EffectFailed());
    }
    spent(fleet, effect, end.getSpentList());
    if (effect.getReservedCount() == 0
        && effect.getCappedList().stream().anyMatch(Charge::getEstimated)) {
      // The late cost of a call whose estimate was not counted.
      List<Charge> cost = end.getSpentList().stream().filter(Charge::getCapsOnly).toList();
      add(fleet, effect.getRunId(), new RunMeasure.Spent(cost, cost, true));
    }
  }

  void becameUnknown(Fleet fleet, RecordedEffect effect, List<Charge> reported) {
    add(fleet, effect.getRunId(), new RunMeasure.OutcomeUnknown());
    spent(fleet, effect, reported);
  }

  private void spent(Fleet fleet, RecordedEffect effect, List<Charge> reported) {
    if (effect.getReservedCount() > 0) {
      add(fleet, effect.getRunId(), new RunMeasure.Spent(effect.getReservedList(), reported, true));
    }
  }

  /** The queue is empty for the run of a message or of a deleted task. */
  private void add(Fleet fleet, String runId, RunMeasure measure) {
    if (position != replica.progress().position() || !runId.equals(lastRunId)) {
      StoredRun run = fleet.table(FleetTable.RUNS).get(runId);
      Task task =
          run == null || Waits.isMessage(run.getSubject())
              ? null
              : fleet.tasks().get(run.getSubject());
      queue = task == null ? "" : task.getQueue();
      lastRunId = runId;
      position = replica.progress().position();
    }
    replica.output().add(new Effect.RunMeasured(fleet.name(), queue, measure));
  }
}
