package io.caxton.jepsen.bench.sequential;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The latencies of the calls that ended in a period, and the CPU time used in it. */
public record Window(
    String name,
    double seconds,
    Histogram nanos,
    long serverCpuMillis,
    long workerCpuMillis,
    long callerCpuMillis,
    long workerPeakBytes) {
  double perSecond() {
    return nanos.getTotalCount() / seconds;
  }

  Map<String, Double> figures() {
    double calls = (double) nanos.getTotalCount();
    Map<String, Double> figures = new LinkedHashMap<>();
    figures.put("per_second", perSecond());
    figures.put("p50_millis", millis(50));
    figures.put("p99_millis", millis(99));
    figures.put("max_millis", millis(100));
    figures.put("server_cpu_millis_each", serverCpuMillis / calls);
    figures.put("worker_cpu_millis_each", workerCpuMillis / calls);
    figures.put("caller_cpu_millis_each", callerCpuMillis / calls);
    figures.put("worker_peak_megabytes", workerPeakBytes / 1e6);
    return figures;
  }

  private double millis(double percentile) {
    return isEmpty() ? Double.NaN : nanos.getValueAtPercentile(percentile) / 1e6;
  }

  private boolean isEmpty() {
    return nanos.getTotalCount() == 0;
  }

  @Override
  public String toString() {
    if (isEmpty()) {
      return String.format("%-9s  no call completed", name);
    }
    return String.format("%-9s", name)
        + String.format(
            Locale.ROOT,
            "%7.1f/s  p50 %.1f  p99 %.1f  max %.0f ms  CPU ms each: servers %.2f, workers %.2f,"
                + " callers %.2f  worker %.0f MB",
            figures().values().toArray());
  }
}
