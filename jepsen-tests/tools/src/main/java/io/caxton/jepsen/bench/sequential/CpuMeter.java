package io.caxton.jepsen.bench.sequential;

import io.caxton.jepsen.bench.run.NodeCost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Measures the CPU time of processes and their descendants, such as PostgreSQL's backends. */
final class CpuMeter {
  private final List<Long> roots;
  private final Map<Long, Long> millisByPid = new HashMap<>();

  CpuMeter(List<Long> roots) {
    this.roots = roots;
    lapMillis();
  }

  /** Returns the CPU time since the previous lap. */
  long lapMillis() {
    long sum = 0;
    for (long pid : roots.stream().flatMap(CpuMeter::withDescendants).toList()) {
      long millis = NodeCost.cpuMillis(pid);
      sum += Math.max(0, millis - millisByPid.getOrDefault(pid, 0L));
      millisByPid.put(pid, millis);
    }
    return sum;
  }

  /** The descendants of this process are the servers and workers, which have their own meters. */
  private static Stream<Long> withDescendants(long pid) {
    return Stream.concat(
        Stream.of(pid),
        ProcessHandle.of(pid).stream()
            .filter(process -> !process.equals(ProcessHandle.current()))
            .flatMap(ProcessHandle::descendants)
            .map(ProcessHandle::pid));
  }
}
