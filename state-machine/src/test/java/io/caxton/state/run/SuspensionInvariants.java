package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.group.GroupStore;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.wait.Suspensions;
import io.caxton.state.wait.Waits;
import io.caxton.v1.Agent;
import io.caxton.v1.Budget;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** No run stays suspended when one of its waits can end, and no wait outlives its subject. */
record SuspensionInvariants(FleetView fleet) {
  void check(List<Task> unfinished) {
    fleet.rows(FleetTable.WAITS).values().forEach(this::isNeeded);
    unfinished.forEach(this::wakesWhenItCan);
    Set<String> outcomes = new HashSet<>();
    for (RecordedEffect entry : fleet.rows(FleetTable.EFFECTS).values()) {
      StoredRun run = fleet.rows(FleetTable.RUNS).get(entry.getRunId());
      require(
          entry,
          "is numbered if it is settled",
          Entries.isSettled(entry) == (entry.getOutcome() != 0));
      require(
          entry,
          "has its own number",
          entry.getOutcome() == 0
              || (entry.getOutcome() <= run.getOutcomes()
                  && outcomes.add(run.getId() + ' ' + entry.getOutcome())));
      if (EffectStore.isBegun(entry) && !Waits.isMessage(run.getSubject())) {
        StoredSuspension terms = terms(run.getSubject());
        Task task = fleet.rows(FleetTable.TASKS).get(run.getSubject());
        require(
            entry,
            "has a handler and does not block its own run",
            TaskPhase.isGranted(task)
                || (terms.getCached()
                    && Suspensions.isOf(terms, entry.getAgentId(), entry.getEpoch())
                    && !task.getWaitsFor().startsWith(WaitKeys.BUDGET)));
      }
    }
  }

  private void isNeeded(StoredWait row) {
    String subject = row.getSubject();
    if (Waits.isMessage(subject)) {
      require(
          row,
          "has a run",
          fleet.rows(FleetTable.RUNS).values().stream()
              .anyMatch(run -> run.getSubject().equals(subject) && run.getEndedOrder() == 0));
    } else {
      Task task = fleet.rows(FleetTable.TASKS).get(subject);
      require(row, "has a task", task != null && !TaskPhase.isFinished(task));
    }
    StoredSuspension terms = row.getSuspension();
    if (terms.getCached() || terms.getProvisionalWallMillis() != 0) {
      Agent agent = fleet.rows(FleetTable.AGENTS).get(terms.getAgentId());
      require(
          row,
          "has an agent",
          agent != null && agent.getEpoch() == terms.getEpoch() && agent.getLeaseUntilTick() != 0);
    }
    require(row, "can be found", row.hasSuspension() || waits(subject).contains(row));
    String[] words = row.getWhat().split(" ", 2);
    require(
        row,
        "is still blocked",
        switch (words[0]) {
          case "question" -> QuestionStore.isOpen(fleet.rows(FleetTable.QUESTIONS).get(words[1]));
          case "group" -> GroupStore.isOpen(fleet.rows(FleetTable.GROUPS).get(words[1]));
          case "budget" ->
              lacksOrIsDue(fleet.rows(FleetTable.BUDGETS).get(words[1]), row.getAmount());
          default -> true;
        });
  }

  private static boolean lacksOrIsDue(Budget budget, long amount) {
    return budget == null
        || budget.getLookWallMillis() != 0
        || amount > budget.getLimit() - budget.getSpent() - budget.getReserved();
  }

  private void wakesWhenItCan(Task task) {
    if (TaskPhase.isGranted(task)) {
      return;
    }
    List<String> waits = waits(task.getId()).stream().map(StoredWait::getWhat).toList();
    StoredSuspension terms = terms(task.getId());
    if (task.getWaitsFor().isEmpty() || terms.getOffered()) {
      require(
          task,
          "is awake or soon will be",
          waits.isEmpty() && (!terms.getOffered() || terms.getDueWallMillis() != 0));
      return;
    }
    StoredRun run =
        fleet.rows(FleetTable.RUNS).getOrDefault(task.getRunId(), StoredRun.getDefaultInstance());
    require(task, "has a wait", !waits.isEmpty() && !waits.contains(""));
    require(
        task,
        "can be woken",
        run.getAwaitedCount() > 0
            || (task.hasPause() && waits.contains(WaitKeys.OPERATOR))
            || terms.getDueWallMillis() != 0
            || waits.stream().anyMatch(what -> what.matches("(budget|question|group) .*")));
    require(
        task,
        "shows its budget",
        task.getWaitsFor().startsWith(WaitKeys.BUDGET)
            == waits.stream().anyMatch(what -> what.startsWith(WaitKeys.BUDGET)));
    run.getAwaitedList().forEach(key -> cannotEnd(run, key));
  }

  private void cannotEnd(StoredRun run, String key) {
    RecordedEffect entry =
        fleet
            .table(FleetTable.EFFECTS)
            .scan(HistoryKeys.effect(run.getId(), key).build())
            .findFirst()
            .orElseThrow();
    long due = entry.getDueWallMillis();
    require(
        entry,
        "waits with a timer",
        Entries.isWaiting(entry) && (due == 0 || run.getDueWallMillis() <= due));
    switch (entry.getKind()) {
      case ENTRY_KIND_SIGNAL ->
          assertThat(
                  fleet
                      .table(FleetTable.SIGNALS)
                      .scan(
                          HistoryKeys.buffered(SignalStore.mailbox(run))
                              .text(entry.getName())
                              .build())
                      .limit(1))
              .allMatch(signal -> due != 0 && signal.getWallMillis() > due);
      case ENTRY_KIND_ANY -> entry.getMembersList().forEach(member -> cannotEnd(run, member));
      case ENTRY_KIND_ALL -> cannotEnd(run, entry.getMembers(entry.getMembersSettled()));
      default -> {}
    }
  }

  private List<StoredWait> waits(String subject) {
    return WaitKeys.waitsOf(subject, fleet.rows(FleetTable.WAITS)::get).toList();
  }

  private StoredSuspension terms(String subject) {
    return fleet
        .rows(FleetTable.WAITS)
        .getOrDefault(WaitKeys.suspensionId(subject), StoredWait.getDefaultInstance())
        .getSuspension();
  }

  private static void require(Object row, String rule, boolean holds) {
    if (!holds) {
      throw new AssertionError("expected a row that " + rule + ": " + row);
    }
  }
}
