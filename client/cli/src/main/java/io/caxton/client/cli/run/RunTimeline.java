package io.caxton.client.cli.run;

import io.caxton.client.cli.task.TaskText;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.Charge;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunSummary;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders a run's summary, followed by its entries and failed attempts in order of time. */
record RunTimeline(GetRunResponse history, EntryText format) {
  private static final int TRACEBACKS_MAX = 3;

  private record Row(long sortMillis, List<String> cells) {}

  private Task task() {
    return history.getRun().getTask();
  }

  /** Sums each budget. The original run has paid for the entries that a fork reuses. */
  List<Charge> cost() {
    Map<String, Charge> sums = new TreeMap<>();
    Stream.concat(
            task().getSpentList().stream(),
            history.getEntriesList().stream()
                .filter(entry -> !entry.getReused())
                .flatMap(entry -> entry.getSpentList().stream()))
        .forEach(
            charge ->
                sums.merge(
                    charge.getKey() + " " + charge.getUnit(),
                    charge,
                    (sum, more) ->
                        sum.toBuilder().setAmount(sum.getAmount() + more.getAmount()).build()));
    return List.copyOf(sums.values());
  }

  String entrySheets() {
    return history.getEntriesList().stream()
        .map(entry -> format.sheet(entry).toString())
        .collect(Collectors.joining("\n"));
  }

  String text() {
    Table table = new Table(">START", ">DURATION", "KIND", "KEY", "STATE", "DETAILS");
    rows().forEach(row -> table.row(row.cells().toArray()));
    return summary() + "\n" + (table.isEmpty() ? "no recorded history" : table) + tracebacks();
  }

  private Sheet tracebacks() {
    List<RecordedEffect> failed =
        history.getEntriesList().stream()
            .filter(entry -> !FailureRecord.of(entry).traceback().isEmpty())
            .toList();
    Sheet sheet = new Sheet();
    failed.stream()
        .skip(format.whole() ? 0 : Math.max(0, failed.size() - TRACEBACKS_MAX))
        .forEach(
            entry ->
                sheet.block("Traceback of " + entry.getKey(), FailureRecord.of(entry).traceback()));
    return sheet.traceback(task());
  }

  private Sheet summary() {
    RunSummary run = history.getRun();
    Task task = task();
    return new Sheet()
        .line("task", task.getId())
        .line("run", run.getRunId())
        .line("queue", task.getQueue())
        .line("state", run.hasTask() ? TaskText.state(task) : "")
        .line("waiting for", task.getFinishedTick() == 0 ? task.getWaitsFor() : "")
        .line("parent", run.getParentTaskId())
        .line("forked from", run.getForkedFrom())
        .line("forked at", run.getForkedAtKey())
        .line(
            "redriven from",
            task.getRedrivenFrom().equals(task.getId()) ? "" : task.getRedrivenFrom())
        .line("redriven to", task.getRedrivenTo())
        .line("submitted", Names.wall(task.getSubmittedWallMillis()))
        .line(
            "duration", EntryText.duration(task.getSubmittedWallMillis(), run.getEndedWallMillis()))
        .line("failed attempts", task.getAttemptsCharged())
        .line("cost", EntryText.charges(cost()))
        .line(
            "spending cap",
            run.getCapsList().stream().map(RunCap::describe).collect(Collectors.joining(", ")))
        .line("input", format.value(task.getPayload()))
        .line("result", format.value(task.getResult()));
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    // Stored entries keep their recorded order, even if their times overlap or are missing.
    long latest = 0;
    for (RecordedEffect entry : history.getEntriesList()) {
      long begun = entry.getBegunWallMillis();
      latest = Math.max(latest, begun);
      rows.add(
          new Row(
              entry.getDerived() && begun != 0 ? begun : latest,
              List.of(
                  entry.getReused() ? "reused" : start(begun),
                  EntryText.duration(begun, entry.getEndedWallMillis()),
                  EntryText.kind(entry),
                  entry.getKey(),
                  EntryText.state(entry),
                  format.details(entry))));
    }
    task().getFailuresList().forEach(failed -> rows.add(row(failed)));
    rows.sort(Comparator.comparingLong(Row::sortMillis));
    return rows;
  }

  private Row row(FailedAttempt failed) {
    String state =
        switch (failed.getCause()) {
          case "lease_ended", "agent_lost", "agent_restarted" -> "CRASHED";
          case "attempt_timeout", "deadline", "start_timeout", "total_timeout" -> "TIMED_OUT";
          default -> "FAILED";
        };
    String details =
        EntryText.joined(
            EntryText.labeled("agent", failed.getAgentId()),
            failed.getCause().equals("failed") ? "" : failed.getCause().replace('_', ' '),
            failed
                .getMessage()
                .lines()
                .limit(format.whole() ? Long.MAX_VALUE : 1)
                .collect(Collectors.joining("\n")));
    return new Row(
        failed.getWallMillis(),
        List.of(
            start(failed.getWallMillis()),
            "",
            "attempt",
            "#" + failed.getAttempt(),
            state,
            details));
  }

  /** Entries that a redriven task has inherited began before its submission. */
  private String start(long wallMillis) {
    if (wallMillis == 0 || !history.getRun().hasTask()) {
      return Names.wall(wallMillis);
    }
    long offset = wallMillis - task().getSubmittedWallMillis();
    return (offset < 0 ? "-" : "+") + Text.millis((double) Math.abs(offset));
  }
}
