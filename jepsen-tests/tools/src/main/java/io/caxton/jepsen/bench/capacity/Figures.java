package io.caxton.jepsen.bench.capacity;

import io.caxton.jepsen.bench.run.BenchReport;
import java.util.List;

/**
 * Adds the figures of one measurement to the report.
 *
 * @param missed collects the names of the figures that missed their targets
 */
record Figures(BenchReport report, String prefix, List<String> missed) {
  void put(String name, Object value) {
    report.put(prefix + name, value);
    // A long measurement that fails later should still have shown its earlier figures.
    System.err.println(
        prefix
            + name
            + ": "
            + (value instanceof Double number ? (Object) BenchReport.rounded(number) : value));
  }

  void put(String name, Object value, boolean meetsTarget) {
    put(name, value);
    if (!meetsTarget) {
      missed.add(prefix + name);
    }
  }
}
