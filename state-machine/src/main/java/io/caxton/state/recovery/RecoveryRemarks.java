package io.caxton.state.recovery;

import io.caxton.state.agent.Objectives;
import io.caxton.state.checkpoint.Restorable;
import io.caxton.state.limit.Limits;
import io.caxton.state.view.State;
import io.caxton.state.wording.Wording;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.RecoveryRecord;
import io.caxton.v1.Refusal;
import io.caxton.v1.SkippedCheckpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Says in words what an agent waits for, what would be slow, and what to do about it. */
final class RecoveryRemarks {
  private final State state;
  private final Agent agent;
  private final RecoveryPlans.Rows rows;
  private final List<String> remarks = new ArrayList<>();

  RecoveryRemarks(State state, Agent agent, RecoveryPlans.Rows rows) {
    this.state = state;
    this.agent = agent;
    this.rows = rows;
  }

  List<String> of(Refusal refusal) {
    agent();
    remarks.add(
        String.format(
            Locale.ROOT,
            "A recovery would be rejected with %s: %s.",
            refusal.getReason(),
            Wording.of(refusal.getMessage())));
    return remarks;
  }

  List<String> of(RecoveryPlan.Builder plan, int runningTasks) {
    agent();
    replay(plan);
    checkpoints(plan);
    if (plan.getCareful()) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "The agent crashed during its last recovery. To find the event that causes the crash,"
                  + " the next recovery will report its progress through the events after event"
                  + " %d.",
              plan.getCarefulAfterSeq()));
    }
    if (runningTasks > 0) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "Tasks running on the agent: %d. A recovery would return them to their queues, using"
                  + " up one attempt of each.",
              runningTasks));
    }
    if (plan.getOwesTotal() > 0) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "Messages waiting for a reply from the agent: %d.",
              plan.getOwesTotal()));
    }
    last();
    return remarks;
  }

  private void agent() {
    RecoveryRecord recovery = rows.recovery();
    switch (agent.getState()) {
      case AGENT_STATE_RECOVERING -> recovering(recovery);
      case AGENT_STATE_QUARANTINED ->
          remarks.add(
              String.format(
                  Locale.ROOT,
                  "The agent is in quarantine: %s. Fix its code and run 'caxton agent release ID"
                      + " --by retry', or release it with --by skip, park or restore-before.",
                  Wording.of(recovery.getQuarantine())));
      case AGENT_STATE_LOST ->
          remarks.add(
              "The agent's lease has expired. Start a process with the same agent id to recover the"
                  + " agent.");
      case AGENT_STATE_STOPPED ->
          remarks.add(
              "The agent is stopped: it deregistered or was released from quarantine. It recovers"
                  + " when you start it again.");
      default ->
          remarks.add(
              String.format(Locale.ROOT, "The agent is running in epoch %d.", agent.getEpoch()));
    }
    places();
  }

  private void recovering(RecoveryRecord recovery) {
    remarks.add(
        String.format(
            Locale.ROOT,
            "The agent has been recovering for %d ms, in epoch %d%s.",
            state.tick() - recovery.getBegunTick(),
            agent.getEpoch(),
            reported(recovery)));
  }

  private static String reported(RecoveryRecord recovery) {
    if (recovery.getReportedSeq() == 0) {
      return "";
    }
    return recovery.getReportedSeq() > recovery.getBegunToSeq()
        ? "; it reported that all events are applied"
        : "; it last reported event " + recovery.getReportedSeq();
  }

  private long targetMillis() {
    return Objectives.millis(agent, rows.recovery());
  }

  private String target() {
    return targetMillis()
        + (rows.recovery().getObjectiveMillis() == 0
            ? " ms (the default for the agent's criticality)"
            : " ms (set by the agent)");
  }

  private void places() {
    long recovering =
        state.fleets().stream()
            .flatMap(fleet -> state.agents(fleet).values().stream())
            .filter(a -> a.getState() == AgentState.AGENT_STATE_RECOVERING)
            .count();
    int places = Limits.BUILT_IN.recoveriesMax();
    if (recovering >= places / 2) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "%d agents are recovering concurrently, and the limit is %d. Low-criticality agents"
                  + " must wait, because they may use only half of that limit.",
              recovering,
              places));
    }
  }

  private void replay(RecoveryPlan.Builder plan) {
    long events = Math.max(0, plan.getLastSeq() - plan.getFromSeq() + 1);
    if (plan.getEstimatedMillis() > targetMillis()) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "A recovery would take about %d ms, which exceeds the recovery time objective of %s."
                  + " It would replay %d events (%d bytes). Save checkpoints more often, or"
                  + " partition the agent's state for parallel replay.",
              plan.getEstimatedMillis(),
              target(),
              events,
              plan.getReplayBytes()));
    }
    long trimmable = Restorable.trimmableThrough(rows.checkpoints(), rows.journal());
    if (trimmable >= Math.max(1, rows.journal().getFirstSeq())) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "Events up to %d are covered by the two newest restorable checkpoints and can be"
                  + " trimmed from the journal.",
              trimmable));
    }
  }

  private void checkpoints(RecoveryPlan.Builder plan) {
    for (SkippedCheckpoint skipped : plan.getSkippedCheckpointsList()) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "A recovery would skip checkpoint %d: %s.",
              skipped.getVersion(),
              Wording.of(skipped.getCause())));
    }
    int restorable = Restorable.of(rows.checkpoints(), rows.journal()).size();
    if (restorable == 1) {
      remarks.add("The agent has only one restorable checkpoint. Save another one as a fallback.");
    } else if (restorable == 0 && rows.journal().getLastSeq() > 0) {
      remarks.add(
          "The agent has no restorable checkpoint, so a recovery replays its whole journal.");
    }
  }

  private void last() {
    RecoveryRecord recovery = rows.recovery();
    if (recovery.getFailuresInRow() > 0) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "Consecutive recoveries that did not finish: %d%s.",
              recovery.getFailuresInRow(),
              recovery.getSuspectSeq() == 0
                  ? ""
                  : "; event " + recovery.getSuspectSeq() + " is the suspected cause"));
    } else if (recovery.getTookMillis() > targetMillis()) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "The last recovery took %d ms, which exceeds the recovery time objective of %s. It"
                  + " spent %d ms replaying %d events.",
              recovery.getTookMillis(),
              target(),
              recovery.getReplayMillis(),
              recovery.getEventsApplied()));
    }
  }
}
