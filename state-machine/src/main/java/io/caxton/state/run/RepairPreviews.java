package io.caxton.state.run;

import io.caxton.state.fleet.FleetView;
import io.caxton.state.order.TaskPhase;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RepairPreview;
import io.caxton.v1.RepairedEntry;
import io.caxton.v1.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/** Says what {@link RunRepairs} would do to a run and its descendants. */
public final class RepairPreviews {
  private static final int ENTRIES_MAX = 1_000;

  private final RunFamily family;

  public RepairPreviews(FleetView fleet, List<String> forced) {
    family = new RunFamily(fleet, runId -> RunHistory.of(fleet, runId), bytes -> {}, forced);
  }

  /** Whether the task is paused, has failed, or waits for a descendant that has failed. */
  public boolean canResume(Task task) {
    Deque<Task> open = new ArrayDeque<>(List.of(task));
    while (!task.hasPause() && !open.isEmpty() && !TaskPhase.hasFailed(open.getFirst())) {
      Task next = open.removeFirst();
      if (!TaskPhase.isFinished(next)) {
        awaitedChildren(next).forEachOrdered(open::add);
      }
    }
    return !open.isEmpty();
  }

  public RepairPreview of(Task task) {
    RepairPreview.Builder preview = RepairPreview.newBuilder();
    String objection =
        family.objectionToRetry(task).orElseGet(() -> family.ancestors(task).objection());
    if (!objection.isEmpty()) {
      return preview.setRejection("The task " + objection + ".").build();
    }
    List<RepairedEntry> entries = new ArrayList<>();
    Deque<Task> open = new ArrayDeque<>(List.of(task));
    while (!open.isEmpty() && entries.size() <= ENTRIES_MAX) {
      Task next = open.removeFirst();
      if (TaskPhase.hasFailed(next)) {
        RepairPlan plan = family.plan(next);
        for (RepairPlan.Decision decision : plan.decisions.values()) {
          RepairedEntry.Builder line = describe(decision).setTaskId(next.getId());
          if ((!line.getRunsAgain() || plan.isForced(line.getKey()))
              && plan.fallbacks.containsKey(line.getKey())) {
            line.setReason(
                line.getReason()
                    + "; that pays twice if '"
                    + plan.fallbacks.get(line.getKey())
                    + "' or an earlier call was its fallback");
          }
          if (line.getRunsAgain() && !next.hasPause() && !next.getOrderingKey().isEmpty()) {
            line.setReason(
                line.getReason()
                    + "; later calls with its ordering key may have changed the state that it"
                    + " read");
          }
          if (line.getRunsAgain() && decision.entry().getKind() == EntryKind.ENTRY_KIND_CHILD) {
            Task child = family.child(next.getRunId(), decision.entry().getChildId()).orElseThrow();
            open.add(child);
            line.setReason(
                TaskPhase.hasFailed(child)
                    ? "it is resumed"
                    : "it has been resumed already, and its result is used");
          }
          entries.add(line.build());
        }
      } else if (TaskPhase.isFinished(next)) {
        continue;
      }
      awaitedChildren(next)
          .forEachOrdered(
              child -> {
                open.add(child);
                if (TaskPhase.hasFailed(child)) {
                  entries.add(
                      RepairedEntry.newBuilder()
                          .setTaskId(next.getId())
                          .setKey(child.getParentKey())
                          .setKind("child")
                          .setRunsAgain(true)
                          .setReason("it is resumed")
                          .build());
                }
              });
    }
    return preview
        .addAllEntries(entries.subList(0, Math.min(ENTRIES_MAX, entries.size())))
        .setTruncated(entries.size() > ENTRIES_MAX)
        .build();
  }

  private Stream<Task> awaitedChildren(Task parent) {
    return parent.getRunId().isEmpty()
        ? Stream.empty()
        : family
            .awaitedChildren(parent.getRunId(), 0)
            .flatMap(entry -> family.child(parent.getRunId(), entry.getChildId()).stream());
  }

  private static RepairedEntry.Builder describe(RepairPlan.Decision decision) {
    RecordedEffect entry = decision.entry();
    RepairedEntry.Builder line =
        RepairedEntry.newBuilder().setKey(entry.getKey()).setKind(Entries.kindName(entry));
    return switch (decision.verdict()) {
      case RETRY ->
          line.setRunsAgain(true)
              .setReason(
                  entry.getKind() == EntryKind.ENTRY_KIND_SIGNAL
                      ? "it waits again"
                      : "it gets new tries");
      case WAIT_AGAIN ->
          line.setRunsAgain(true)
              .setReason(
                  "it was cancelled after the failure of '"
                      + decision.because()
                      + "', and waits again");
      case UNKNOWN ->
          line.setRunsAgain(true)
              .setReason("its outcome is unknown, so its policy decides whether it is repeated");
      case REPEAT_STEP ->
          line.setRunsAgain(true)
              .setReason(
                  "it followed the failure of '"
                      + decision.because()
                      + "', and runs again if the handler reaches it");
      case KEEP_HANDLED ->
          line.setReason(
              (decision.because().equals(entry.getKey())
                      ? "it began after another failure, so a replay may not reach it"
                      : "the handler continued after this failure, as far as '"
                          + decision.because()
                          + "'")
                  + "; it is retried if it turns out to end the run and no later call has acted,"
                  + " or with --retry "
                  + entry.getKey());
      case KEEP_ACTED_ON ->
          line.setReason(
              "it is kept and may end the run again, because '"
                  + decision.because()
                  + "' may have acted on it; if that call does not matter, resume with --retry "
                  + entry.getKey());
      case KEEP_CANCELLED ->
          line.setReason(
              "it is kept; if it ended the run, change the handler, or "
                  + (entry.getKind() == EntryKind.ENTRY_KIND_SIGNAL
                      ? "wait for the next signal with --retry " + entry.getKey()
                      : "fork the run"));
      case KEEP_DELETED ->
          line.setReason(
              "the child has been deleted or compensated, so only a fork can run it again");
    };
  }
}
