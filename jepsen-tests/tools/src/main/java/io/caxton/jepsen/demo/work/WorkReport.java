package io.caxton.jepsen.demo.work;

import io.caxton.jepsen.demo.havoc.HavocOptions;
import io.caxton.jepsen.demo.report.DemoReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How the work fared.
 *
 * @param numbers by their names in JSON
 * @param faults everything that is not as it must be
 */
record WorkReport(HavocOptions options, Map<String, Object> numbers, List<String> faults)
    implements DemoReport {
  private static final int SHOWN_MAX = 10;

  @Override
  public boolean good() {
    return faults.isEmpty();
  }

  @Override
  public Map<String, Object> object() {
    Map<String, Object> object = new LinkedHashMap<>(numbers);
    object.put("faults", faults.stream().limit(SHOWN_MAX).toList());
    object.put("seconds", options.seconds());
    object.put("seed", options.seed());
    return object;
  }

  @Override
  public String text() {
    StringBuilder text = new StringBuilder();
    faults.stream().limit(SHOWN_MAX).forEach(fault -> text.append(fault).append('\n'));
    text.append(
        says(
            "Acknowledged: %s tasks and %s sagas, for %s tasks in total.%n",
            "submitted", "sagas", "tasks"));
    text.append(
        says(
            "After %s attempts, %s tasks were completed, %s dead-lettered and %s"
                + " cancelled.%nViolations: %s tasks lost, %s finished twice, %s fencing tokens not"
                + " increasing, %s tasks out of key order.%n",
            "attempts",
            "completed",
            "dead",
            "cancelled",
            "lost",
            "completed_twice",
            "fences_not_rising",
            "keys_out_of_order"));
    text.append(
        says(
            "%s saga steps were compensated, %s out of order. At most %s tasks were stuck in %s"
                + " metric scrapes.%n",
            "compensations", "compensations_out_of_order", "stuck_tasks_max", "scrapes"));
    text.append(
        says(
            "Agent processes killed: %s. Leaders killed: %s.%nProcesses paused and replaced: %s, of"
                + " which %s failed to exit; %s attempt results were not committed; ",
            "processes_killed", "leaders_killed", "zombies", "zombies_left", "results_not_taken"));
    return text.append("seed ").append(options.seed()).append('.').toString();
  }

  private String says(String format, String... names) {
    return format.formatted(List.of(names).stream().map(numbers::get).toArray());
  }
}
