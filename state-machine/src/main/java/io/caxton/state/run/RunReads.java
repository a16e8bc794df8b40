package io.caxton.state.run;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.table.TableView;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EntryKind;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists of effects. */
public final class RunReads {
  private RunReads() {}

  /** Run by run, the oldest first. An intent of somebody who has lost the work shows as unknown. */
  public static Stream<RecordedEffect> effects(FleetView fleet, ListEffectsRequest request) {
    if (!isOfOneRun(request)) {
      return fleet
          .table(FleetTable.RUNS)
          .scan(RowKeys.byAge().build())
          .flatMap(
              run -> effects(fleet, run, request.getUnknown()).map(EffectStore::withoutResult));
    }
    String runId =
        request.hasRunId()
            ? request.getRunId()
            : fleet
                .rows(FleetTable.TASKS)
                .getOrDefault(request.getTaskId(), Task.getDefaultInstance())
                .getRunId();
    StoredRun run = fleet.rows(FleetTable.RUNS).get(runId);
    return run == null ? Stream.empty() : effects(fleet, run, request.getUnknown());
  }

  private static Stream<RecordedEffect> effects(
      FleetView fleet, StoredRun run, boolean onlyUnknown) {
    TableView<RecordedEffect> table = fleet.table(FleetTable.EFFECTS);
    IntStream indexes =
        onlyUnknown
            ? Stream.of(HistoryKeys.intents(run.getId()), HistoryKeys.unsuccessful(run.getId()))
                .flatMap(prefix -> table.scan(prefix.build()))
                .mapToInt(RecordedEffect::getIndex)
                .distinct()
                .sorted()
            : IntStream.range(0, run.getEffects());
    // An iterator over a sorted stream would read all the results before it returned the first.
    return IntStream.of(indexes.toArray())
        .mapToObj(i -> table.get(EffectStore.id(run.getId(), i)))
        .map(stored -> current(fleet, run, stored))
        .filter(
            effect ->
                effect.getKind() == EntryKind.ENTRY_KIND_EFFECT
                    || effect.getKind() == EntryKind.ENTRY_KIND_STEP)
        .filter(effect -> !onlyUnknown || effect.getUnknowns() > 0)
        .map(effect -> effect.setSubject(run.getSubject()).build());
  }

  static RecordedEffect.Builder current(FleetView fleet, StoredRun run, RecordedEffect stored) {
    return EffectStore.isBegun(stored) && !isHeld(fleet, run.getSubject(), stored)
        ? EffectStore.unknown(stored)
        : stored.toBuilder();
  }

  public static boolean isOfOneRun(ListEffectsRequest request) {
    return request.hasRunId() || request.hasTaskId();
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
