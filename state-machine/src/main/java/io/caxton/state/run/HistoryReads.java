package io.caxton.state.run;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.table.Keyed;
import io.caxton.state.table.TableView;
import io.caxton.state.task.Backoff;
import io.caxton.state.wait.Waits;
import io.caxton.text.Envelope;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.ParkedResult;
import io.caxton.v1.Queue;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunSummary;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds the response to GetRun. */
public final class HistoryReads {
  private HistoryReads() {}

  /** Empty if the task or run does not exist. */
  public static Optional<RunSummary> summary(FleetView fleet, GetRunRequest request) {
    TableView<StoredRun> runs = fleet.table(FleetTable.RUNS);
    if (request.getTaskId().isEmpty()) {
      return Optional.ofNullable(runs.get(request.getRunId())).map(run -> summary(run).build());
    }
    Task stored = fleet.table(FleetTable.TASKS).get(request.getTaskId());
    if (stored == null) {
      return Optional.empty();
    }
    Task task = TaskContent.whole(fleet, stored);
    Task.Builder shown =
        task.toBuilder()
            .setPayload(shortened(task.getPayload(), request))
            .setResult(shortened(task.getResult(), request));
    shown.getParkedBuilderList().forEach(ParkedResult.Builder::clearResult);
    StoredRun none = StoredRun.getDefaultInstance();
    String parent =
        task.getGroupId().isEmpty()
            ? task.getParentRunId()
            : fleet
                .table(FleetTable.GROUPS)
                .getOrDefault(task.getGroupId(), TaskGroup.getDefaultInstance())
                .getRunId();
    String subject = runs.getOrDefault(parent, none).getSubject();
    return Optional.of(
        summary(runs.getOrDefault(task.getRunId(), none))
            .setTask(shown)
            .addAllCaps(
                task.getCapsList().stream()
                    .map(
                        cap ->
                            fleet.table(FleetTable.BUDGETS).get(cap.getKey() + ' ' + cap.getUnit()))
                    .toList())
            .setAttemptsMax(
                new Backoff(
                            task.getRetry(),
                            fleet
                                .rows(FleetTable.QUEUES)
                                .getOrDefault(task.getQueue(), Queue.getDefaultInstance())
                                .getRetry())
                        .attemptsMax()
                    + task.getAttemptsForgiven())
            .setParentTaskId(Waits.isMessage(subject) ? "" : subject)
            .build());
  }

  private static RunSummary.Builder summary(StoredRun run) {
    return RunSummary.newBuilder()
        .setRunId(run.getId())
        .addAllAwaited(run.getAwaitedList())
        .setOutcomes(run.getOutcomes())
        .setParts(run.getParts() - run.getHiddenParts())
        .setEndedWallMillis(run.getEndedWallMillis())
        .setForkedFrom(run.getForkedFrom())
        .setForkedAtKey(run.getForkedAtKey());
  }

  public static Stream<Keyed<RecordedEffect>> entries(
      FleetView fleet, String runId, GetRunRequest request, ByteString after) {
    RunHistory history = RunHistory.of(fleet, runId);
    Stream<Keyed<RecordedEffect>> entries =
        request.getKeysCount() == 0
            ? history.entriesAndSignals(after)
            : Keyed.numbered(
                    IntStream.range(0, request.getKeysCount()),
                    after,
                    i -> history.find(request.getKeys(i)))
                .filter(row -> row.item().isPresent())
                .map(row -> row.map(Optional::orElseThrow));
    return entries.map(
        row -> {
          RecordedEffect stored = row.item();
          RecordedEffect.Builder entry =
              RunReads.current(fleet, history.run(), stored).setSubject(history.run().getSubject());
          if (stored.hasQuestion() && Entries.isWaiting(stored)) {
            entry.setQuestion(history.questions().get(stored.getChildId()));
          }
          ByteString result = shortened(stored.getResult(), request);
          if (result.size() < stored.getResult().size()) {
            entry.setResult(result).setTruncated(true).setResultBytes(stored.getResult().size());
          }
          return new Keyed<>(row.key(), entry.build());
        });
  }

  private static ByteString shortened(ByteString bytes, GetRunRequest request) {
    int max = request.getResultBytesMax();
    if (max > 0 && bytes.size() > max && Envelope.is(bytes)) {
      return Envelope.OMITTED.substring(0, Math.min(max, Envelope.OMITTED.size()));
    }
    // A substring would retain the whole result while the page is built.
    return (max == 0 || bytes.size() <= max)
        ? bytes
        : ByteString.copyFrom(bytes.substring(0, max).asReadOnlyByteBuffer());
  }
}
