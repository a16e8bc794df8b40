package io.caxton.state.task.read;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Explains the sleeps, signals, children and questions on which a task's run is suspended. */
final class RunWait {
  private static final int DESCRIBED_MAX = 10;

  /** Entries can have large results, so an explanation reads only this many of them. */
  private static final int READ_MAX = 200;

  private final FleetView fleet;
  private final Task task;
  private final List<RecordedEffect> waiting = new ArrayList<>();
  private int read;

  RunWait(FleetView fleet, Task task) {
    this.fleet = fleet;
    this.task = task;
    if (!task.getWaitsFor().isEmpty() && !task.getRunId().isEmpty() && !TaskPhase.isGranted(task)) {
      collect(
          fleet
              .rows(FleetTable.RUNS)
              .getOrDefault(task.getRunId(), StoredRun.getDefaultInstance())
              .getAwaitedList());
    }
  }

  private void collect(List<String> keys) {
    for (String key : keys) {
      if (read++ >= READ_MAX) {
        return;
      }
      fleet
          .table(FleetTable.EFFECTS)
          .scan(HistoryKeys.effect(task.getRunId(), key).build())
          .findFirst()
          .filter(
              entry ->
                  entry.getState() == EffectState.EFFECT_STATE_WAITING && !waiting.contains(entry))
          .ifPresent(
              entry -> {
                waiting.add(entry);
                collect(
                    entry
                        .getMembersList()
                        .subList(entry.getMembersSettled(), entry.getMembersCount()));
              });
    }
  }

  /** When the next sleep ends or the next wait for a signal times out; 0 if none does. */
  long nextWallMillis() {
    return waiting.stream()
        .mapToLong(RecordedEffect::getDueWallMillis)
        .filter(due -> due != 0)
        .min()
        .orElse(0);
  }

  List<String> sentences() {
    if (waiting.isEmpty()) {
      return List.of(waitsFor(task.getWaitsFor()));
    }
    List<String> sentences = new ArrayList<>();
    waiting.stream().limit(DESCRIBED_MAX).forEach(entry -> sentences.add(describe(entry)));
    if (task.getWaitsFor().startsWith("budget ") || task.getWaitsFor().startsWith("retry ")) {
      sentences.add(waitsFor(task.getWaitsFor()));
    }
    if (waiting.size() > DESCRIBED_MAX || read > READ_MAX) {
      sentences.add("To see all of its waits, run 'caxton run show " + task.getId() + "'.");
    }
    return sentences;
  }

  private String waitsFor(String what) {
    return "The task is waiting for " + what + WaitWords.of(fleet, what) + ".";
  }

  private String describe(RecordedEffect entry) {
    String due = WaitWords.time(entry.getDueWallMillis());
    return switch (entry.getKind()) {
      case ENTRY_KIND_SLEEP ->
          format(
              "The task is sleeping at \"%s\" until %s. It needs no agent while it sleeps.",
              entry.getKey(), due);
      case ENTRY_KIND_SIGNAL ->
          format(
              "The task is waiting for signal \"%1$s\"%2$s. Send it with 'caxton run signal %3$s"
                  + " %1$s'.",
              entry.getName(),
              entry.getDueWallMillis() == 0 ? ", with no timeout" : " until " + due,
              task.getId());
      case ENTRY_KIND_CHILD ->
          format(
              "The task is waiting for its child \"%s\" in queue \"%s\". See 'caxton task explain"
                  + " %s'.",
              entry.getKey(), entry.getName(), entry.getChildId());
      case ENTRY_KIND_QUESTION -> waitsFor("question " + entry.getChildId());
      case ENTRY_KIND_ANY ->
          format(
              "At \"%s\", the task resumes when the first of %d waits ends.",
              entry.getKey(), entry.getMembersCount());
      case ENTRY_KIND_ALL ->
          format(
              "At \"%s\", the task resumes when all %d waits have ended.",
              entry.getKey(), entry.getMembersCount());
      default -> format("The task is waiting for \"%s\".", entry.getKey());
    };
  }

  private static String format(String text, Object... values) {
    return String.format(Locale.ROOT, text, values);
  }
}
