package io.caxton.state.testing.history;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.view.State;
import io.caxton.state.wait.Waits;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.EndEffect;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Suspend;
import io.caxton.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The items that suspend and resume runs, including combinations that no SDK sends. */
record RandomAwaits(Random random, State state) {
  boolean areSupported() {
    return state.header().getFeatureLevel() >= FeatureLevel.SAFEGUARDS;
  }

  /**
   * @param added how many outcomes the earlier items of the request may record
   */
  AwaitOutcomes.Builder awaits(String runId, int added, List<String> keys, boolean ofTask) {
    StoredRun run =
        state.fleet("").rows(FleetTable.RUNS).getOrDefault(runId, StoredRun.getDefaultInstance());
    AwaitOutcomes.Builder awaits =
        AwaitOutcomes.newBuilder()
            .setSeen(random.nextInt(10) == 0 ? 0 : run.getOutcomes() + random.nextInt(added + 1))
            .addAllKeys(keys)
            .setMore(!keys.isEmpty() && random.nextInt(4) == 0)
            .setBlocked(random.nextInt(3) == 0);
    if (random.nextInt(5) == 0) {
      return awaits;
    }
    boolean timed = (keys.isEmpty() && !awaits.getBlocked()) || random.nextInt(4) == 0;
    boolean cached = ofTask && random.nextInt(4) > 0;
    return awaits.setSuspend(
        Suspend.newBuilder()
            .setCached(cached)
            .setPrompt(cached && random.nextBoolean())
            .setExclusive(cached && random.nextBoolean())
            .setProvisionalMillis(ofTask ? random.nextInt(3) * 5_000L : 0)
            .setWakeMillis(timed ? 1L + random.nextInt(9_000) : 0)
            .setReason(timed && random.nextBoolean() ? "budget \0 stored_bytes quota" : ""));
  }

  List<String> waitingKeys(String runId) {
    return state
        .fleet("")
        .table(FleetTable.EFFECTS)
        .scan(HistoryKeys.waiting(runId).build())
        .map(RecordedEffect::getKey)
        .filter(key -> random.nextInt(4) > 0)
        .toList();
  }

  /** Resumes or evicts a suspended run, or reports a late result. */
  Optional<AdvanceRunsRequest.Builder> withoutGrant() {
    return random.nextInt(4) == 0
        ? one(state.tasks(""), task -> !task.getAgentId().isEmpty() && task.getFinishedTick() == 0)
            .map(this::late)
        : one(
                state.fleet("").rows(FleetTable.WAITS),
                row -> row.hasSuspension() && !Waits.isMessage(row.getSubject()))
            .map(this::resume);
  }

  private AdvanceRunsRequest.Builder resume(StoredWait row) {
    StoredSuspension terms = row.getSuspension();
    int kind = random.nextInt(4);
    return AdvanceRunsRequest.newBuilder()
        .setAgentId(terms.getAgentId())
        .setEpoch(terms.getEpoch())
        .addItems(
            RunItem.newBuilder()
                .setTaskId(row.getSubject())
                .setFence(terms.getFence())
                .setResume(
                    ResumeRun.newBuilder()
                        .setClaim(kind > 1)
                        .setDelayMillis(kind == 0 ? 3_000 : 0)));
  }

  private AdvanceRunsRequest.Builder late(Task task) {
    RunItem.Builder item =
        RunItem.newBuilder()
            .setTaskId(task.getId())
            .setFence(task.getFence())
            .setKey(random.nextBoolean() ? "effect" : "k0");
    return AdvanceRunsRequest.newBuilder()
        .setAgentId(task.getAgentId())
        .setEpoch(task.getAgentEpoch())
        .setLate(true)
        .addItems(
            random.nextBoolean()
                ? item.setStep(RecordStep.getDefaultInstance())
                : item.setEnd(
                    EndEffect.newBuilder()
                        .setNumber(1)
                        .setFailure("late")
                        .setStateValue(2 + random.nextInt(3))));
  }

  private <V> Optional<V> one(Map<String, V> rows, Predicate<V> wanted) {
    List<V> all = new TreeMap<>(rows).values().stream().filter(wanted).toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }
}
