package io.caxton.jepsen.workload.workflows;

import io.caxton.jepsen.checker.Checker;
import io.caxton.jepsen.checker.Exercised;
import io.caxton.jepsen.checker.Findings;
import io.caxton.jepsen.checker.KeyedChecker;
import io.caxton.jepsen.history.Operation;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks each run against what its handlers observed, without trusting the history that the cluster
 * stores.
 *
 * @param driftPercent how much faster than real time the cluster's clock may run
 */
public record WorkflowChecker(int driftPercent) implements KeyedChecker {
  /** The drift nemesis speeds up a clock by at most this much. */
  public static final int DRIFT_PERCENT = 10;

  /** A checker that passes only histories in which every rule was put to the test. */
  public static Checker exercised(int driftPercent) {
    return new Exercised(
        new WorkflowChecker(driftPercent),
        List.of(
            "completed",
            "steps_replayed",
            "duplicate_signals",
            "sleeps",
            "races_replayed",
            "cleanups"));
  }

  @Override
  public String name() {
    return "workflows";
  }

  @Override
  public void check(String id, List<Operation> all, Findings findings) {
    ObservedRun run = new ObservedRun(id, all, findings);
    run.observed("recorded").forEach(run::checkStep);
    run.observed("won").forEach(run::checkRace);
    run.observed("woke").forEach((key, woke) -> run.checkSleep(key, woke, driftPercent));
    run.checkSignals();
    run.checkEnd();
  }

  private record ObservedRun(String id, List<Operation> all, Findings findings) {
    /**
     * Earlier invocations may have run the step without recording it, even late if they lost their
     * lease.
     */
    void checkStep(String key, List<Long> results) {
      long fence = results.getFirst();
      List<Long> ran = observed("ran").getOrDefault(key, List.of());
      require(
          Set.copyOf(results).size() == 1, "step %s returned different results: %s", key, results);
      require(
          ran.stream().filter(other -> other >= fence).toList().equals(List.of(fence)),
          "step %s was recorded under fence %d, but ran under %s",
          key,
          fence,
          ran);
      findings.add("steps_replayed", results.size() - 1L);
      findings.add("steps_interrupted", ran.stream().filter(other -> other < fence).count());
    }

    void checkRace(String key, List<Long> winners) {
      require(Set.copyOf(winners).size() == 1, "race %s changed its winner: %s", key, winners);
      findings.add("races_replayed", winners.size() - 1L);
      findings.count(winners.getFirst() == 0 ? "races_won_by_signal" : "races_lost_by_signal");
    }

    void checkSleep(String key, List<Long> woke, int driftPercent) {
      long millis =
          Collections.min(woke) - Collections.min(observed("sleeping").getOrDefault(key, woke));
      long requested = WorkflowHost.SLEEP.toMillis();
      require(
          millis * 100 >= requested * (100 - driftPercent),
          "sleep %s of %d ms ended after %d ms",
          key,
          requested,
          millis);
      findings.count("sleeps");
    }

    /**
     * The client sends a new signal only after the previous one was acknowledged, so their order is
     * known.
     */
    void checkSignals() {
      List<Object> sent =
          calls("signal").filter(call -> !call.failed()).map(Operation::input).distinct().toList();
      observed("received")
          .forEach(
              (key, values) -> {
                int index = Integer.parseInt(key);
                require(
                    index < sent.size() && values.stream().allMatch(sent.get(index)::equals),
                    "wait %d received signal %s, but the signals sent were %s",
                    index,
                    new TreeSet<>(values),
                    sent);
              });
      findings.add(
          "duplicate_signals",
          calls("signal").filter(call -> call.ok() && call.output().equals(false)).count());
    }

    void checkEnd() {
      Optional<Object> state =
          calls("end").filter(Operation::ok).map(Operation::output).findFirst();
      if (state.isEmpty()) {
        findings.undecided("without_final_read", id);
      } else if (calls("cancel").anyMatch(call -> !call.failed())) {
        boolean cleanedUp = observed("recorded").containsKey(WorkflowHost.CLEANUP_STEP);
        require(state.get().equals("TASK_STATE_CANCELLED"), "the cancelled run is %s", state.get());
        require(
            cleanedUp || observed("armed").isEmpty(),
            "the run was cancelled, but its cleanup did not finish");
        findings.add("cleanups", cleanedUp ? 1 : 0);
      } else {
        long acknowledged =
            calls("signal").filter(Operation::ok).map(Operation::input).distinct().count();
        int consumed = observed("received").size();
        require(
            state.get().equals("TASK_STATE_COMPLETED"),
            "the run did not complete and is %s",
            state.get());
        require(
            consumed >= acknowledged,
            "%d of %d acknowledged signals were consumed",
            consumed,
            acknowledged);
        require(
            !observed("ran").containsKey(WorkflowHost.CLEANUP_STEP),
            "the cleanup ran without a cancellation");
        findings.count("completed");
      }
    }

    Map<String, List<Long>> observed(String what) {
      return calls("observe")
          .filter(seen -> seen.ok() && seen.out("what").equals(what))
          .collect(
              Collectors.groupingBy(
                  seen -> (String) seen.out("key"),
                  TreeMap::new,
                  Collectors.mapping(seen -> (Long) seen.out("value"), Collectors.toList())));
    }

    private Stream<Operation> calls(String name) {
      return all.stream().filter(call -> call.is(name));
    }

    private void require(boolean holds, String anomaly, Object... values) {
      if (!holds) {
        findings.anomaly(id + ": " + String.format(Locale.ROOT, anomaly, values));
      }
    }
  }
}
