package io.caxton.state.run;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.Keyed;
import io.caxton.state.table.TableView;
import io.caxton.state.wait.Suspensions;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EntryKind;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists of effects. */
public final class RunReads {
  private RunReads() {}

  /** Run by run, the oldest first. An intent of somebody who has lost the work shows as unknown. */
  public static Stream<Keyed<RecordedEffect>> effects(
      FleetView fleet, ListEffectsRequest request, ByteString after) {
    if (!isOfOneRun(request)) {
      byte[] prefix = RowKeys.byAge().build();
      byte[] from = RowKeys.byAge().number(Math.max(0, Keyed.numberOf(after))).build();
      return fleet
          .table(FleetTable.RUNS)
          .scan(prefix, from, IndexKey.after(prefix), false)
          .flatMap(
              run ->
                  Keyed.section(
                      Keyed.keyOf(run.getOrder()),
                      after,
                      rest -> effects(fleet, run, request.getUnknown(), rest)))
          .map(row -> row.map(EffectStore::withoutResult));
    }
    String runId =
        request.hasRunId()
            ? request.getRunId()
            : fleet
                .rows(FleetTable.TASKS)
                .getOrDefault(request.getTaskId(), Task.getDefaultInstance())
                .getRunId();
    StoredRun run = fleet.rows(FleetTable.RUNS).get(runId);
    return run == null ? Stream.empty() : effects(fleet, run, request.getUnknown(), after);
  }

  private static Stream<Keyed<RecordedEffect>> effects(
      FleetView fleet, StoredRun run, boolean onlyUnknown, ByteString after) {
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
    return Keyed.numbered(
            IntStream.of(indexes.toArray()),
            after,
            i ->
                current(fleet, run, table.get(EffectStore.id(run.getId(), i)))
                    .setSubject(run.getSubject())
                    .build())
        .filter(
            row ->
                row.item().getKind() == EntryKind.ENTRY_KIND_EFFECT
                    || row.item().getKind() == EntryKind.ENTRY_KIND_STEP)
        .filter(row -> !onlyUnknown || row.item().getUnknowns() > 0);
  }

  static RecordedEffect.Builder current(FleetView fleet, StoredRun run, RecordedEffect entry) {
    return EffectStore.isBegun(entry) && !isHeld(fleet, run.getSubject(), entry)
        ? EffectStore.unknown(entry)
        : entry.toBuilder();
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
    StoredSuspension suspension =
        fleet
            .rows(FleetTable.WAITS)
            .getOrDefault(WaitKeys.suspensionId(subject), StoredWait.getDefaultInstance())
            .getSuspension();
    Task task = fleet.rows(FleetTable.TASKS).get(subject);
    boolean cached =
        suspension.getCached()
            && Suspensions.isOf(suspension, effect.getAgentId(), effect.getEpoch());
    if (task == null || !TaskPhase.isGranted(task)) {
      return cached;
    }
    return task.getFence() == effect.getFence()
        || (cached && Suspensions.isOf(suspension, task.getAgentId(), task.getAgentEpoch()));
  }
}
