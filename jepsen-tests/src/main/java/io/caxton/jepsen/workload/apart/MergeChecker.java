package io.caxton.jepsen.workload.apart;

import io.caxton.jepsen.checker.Findings;
import io.caxton.jepsen.checker.KeyedChecker;
import io.caxton.jepsen.history.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * In the end each acknowledged update counts once, an unknown one at most once, a refused one
 * never; and a remove has taken what it had seen, and nothing else has gone.
 */
public final class MergeChecker implements KeyedChecker {
  @Override
  public String name() {
    return "merge";
  }

  @Override
  public void check(String key, List<Operation> operations, Findings findings) {
    Optional<Operation> read =
        operations.stream().filter(op -> op.is("read") && op.ok()).reduce((a, b) -> b);
    if (read.isEmpty()) {
      findings.undecided("without_final_read", key);
      return;
    }
    List<?> list = (List<?>) read.get().out("list");
    Set<?> set = Set.copyOf((List<?>) read.get().out("set"));
    Map<Object, Integer> times = new HashMap<>();
    list.forEach(id -> times.merge(id, 1, Integer::sum));
    List<Operation> updates = operations.stream().filter(op -> op.is("update")).toList();
    Set<Object> removed = new HashSet<>();
    updates.stream()
        .filter(op -> times.containsKey(op.in("id")))
        .forEach(op -> removed.add(op.in("last")));
    for (Operation update : updates) {
      int counted = Objects.requireNonNullElse(times.remove(update.in("id")), 0);
      counts(update, counted, findings);
      if (counted > 0 && !set.contains(update.in("id")) && !removed.contains(update.in("id"))) {
        findings.anomaly("lost: nobody removed the element of " + update + ", and it is gone");
      }
      if (counted > 0
          && update.ok()
          && (Boolean) update.out("saw_last")
          && set.contains(update.in("last"))) {
        findings.anomaly("reordered: " + update + " removed what it had seen, and that is there");
      }
    }
    times.keySet().forEach(id -> findings.anomaly("nobody appended " + id));
    if (!read.get().out("count").equals((long) list.size())) {
      findings.anomaly(
          "the counter is "
              + read.get().out("count")
              + ", and the list has "
              + list.size()
              + " items");
    }
  }

  private static void counts(Operation update, int counted, Findings findings) {
    if (counted > 1) {
      findings.anomaly("doubled: " + update + " counts " + counted + " times");
    } else if (update.ok() && counted == 0) {
      findings.anomaly("lost: " + update + " was acknowledged");
    } else if (update.failed() && counted > 0) {
      findings.anomaly(update + " was refused, and counts");
    }
    findings.add("acknowledged", update.ok() ? 1 : 0);
    findings.add("kept_apart", update.ok() && (Long) update.out("nodes") > 0 ? 1 : 0);
  }
}
