package io.caxton.jepsen.workload.apart;

import io.caxton.jepsen.checker.Findings;
import io.caxton.jepsen.checker.KeyedChecker;
import io.caxton.jepsen.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** In the end each counter is the sum of its acknowledged adds and some of its unknown ones. */
public final class SumsChecker implements KeyedChecker {
  @Override
  public String name() {
    return "sums";
  }

  @Override
  public void check(String key, List<Operation> operations, Findings findings) {
    Optional<Operation> read =
        operations.stream().filter(op -> op.is("read") && op.ok()).reduce((a, b) -> b);
    if (read.isEmpty()) {
      findings.undecided("without_final_read", key);
      return;
    }
    Map<Object, Long> unexplained = new LinkedHashMap<>();
    ((Map<?, ?>) read.get().out("counts"))
        .forEach((counter, count) -> unexplained.put(counter, (Long) count));
    for (Operation update : operations.stream().filter(op -> op.is("update")).toList()) {
      long bit = (Long) update.in("bit");
      long count = unexplained.getOrDefault(update.in("counter"), 0L);
      boolean counts = (count & bit) != 0;
      if (update.ok() && !counts) {
        findings.anomaly("lost or doubled: " + update + " was acknowledged");
      } else if (update.failed() && counts) {
        findings.anomaly(update + " was refused, and counts");
      }
      unexplained.put(update.in("counter"), count & ~bit);
      findings.add("acknowledged", update.ok() ? 1 : 0);
      findings.add("kept_apart", update.ok() && (Long) update.out("nodes") > 0 ? 1 : 0);
    }
    unexplained.forEach(
        (counter, count) -> {
          if (count != 0) {
            findings.anomaly("nobody added " + count + " to " + counter);
          }
        });
  }
}
