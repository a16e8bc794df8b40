package io.caxton.state.run;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.wait.Waits;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists of effects. */
public final class RunReads {
  private RunReads() {}

  /** Run by run, the oldest first. An intent of somebody who has lost the work shows as unknown. */
  public static List<RecordedEffect> effects(FleetView fleet, ListEffectsRequest request) {
    List<RecordedEffect> effects = new ArrayList<>();
    for (StoredRun run : runs(fleet, request)) {
      for (int i = 0; i < run.getEffects(); i++) {
        RecordedEffect stored = fleet.rows(FleetTable.EFFECTS).get(EffectStore.id(run.getId(), i));
        RecordedEffect.Builder effect =
            EffectStore.isBegun(stored) && !isHeld(fleet, run.getSubject(), stored)
                ? EffectStore.unknown(stored)
                : stored.toBuilder();
        if (!request.hasRunId() && !request.hasTaskId()) {
          effect.clearResult();
        }
        if (!request.getUnknown() || effect.getUnknowns() > 0) {
          effects.add(effect.setSubject(run.getSubject()).build());
        }
      }
    }
    return effects;
  }

  private static List<StoredRun> runs(FleetView fleet, ListEffectsRequest request) {
    Map<String, StoredRun> all = fleet.rows(FleetTable.RUNS);
    if (!request.hasRunId() && !request.hasTaskId()) {
      return all.values().stream().sorted(Comparator.comparingLong(StoredRun::getOrder)).toList();
    }
    return Stream.ofNullable(
            all.get(
                request.hasRunId()
                    ? request.getRunId()
                    : fleet
                        .rows(FleetTable.TASKS)
                        .getOrDefault(request.getTaskId(), Task.getDefaultInstance())
                        .getRunId()))
        .toList();
  }

  private static boolean isHeld(FleetView fleet, String subject, RecordedEffect effect) {
    if (Waits.isMessage(subject)) {
      InboxMessage message = fleet.rows(FleetTable.INBOX).get(subject);
      return message != null
          && message.getDeliveredEpoch() == effect.getEpoch()
          && message.getDeliveryCount() == effect.getFence();
    }
    Task task = fleet.rows(FleetTable.TASKS).get(subject);
    return task != null && TaskPhase.isGranted(task) && task.getFence() == effect.getFence();
  }
}
