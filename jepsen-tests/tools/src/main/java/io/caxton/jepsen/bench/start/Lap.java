package io.caxton.jepsen.bench.start;

import io.caxton.client.console.Json;
import io.caxton.jepsen.bench.run.BenchReport;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * A stretch of a run.
 *
 * @param nanos the latency of each operation that was answered in it
 * @param cpuSeconds of all servers
 * @param compilerSeconds the part of that which JVMs spent compiling
 */
public record Lap(double seconds, Histogram nanos, double cpuSeconds, double compilerSeconds) {
  /** Several as one. */
  public static Lap of(List<Lap> laps) {
    Histogram all = new Histogram(3);
    laps.forEach(lap -> all.add(lap.nanos));
    return new Lap(
        laps.stream().mapToDouble(Lap::seconds).sum(),
        all,
        laps.stream().mapToDouble(Lap::cpuSeconds).sum(),
        laps.stream().mapToDouble(Lap::compilerSeconds).sum());
  }

  public double perSecond() {
    return nanos.getTotalCount() / seconds;
  }

  public double millis(double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  public double cores() {
    return cpuSeconds / seconds;
  }

  public double cpuMicrosEach() {
    return cpuSeconds * 1e6 / Math.max(1, nanos.getTotalCount());
  }

  /** For a report. */
  public Map<String, Object> figures() {
    return Json.object(
        "per_second",
        BenchReport.rounded(perSecond()),
        "p50_millis",
        BenchReport.rounded(millis(50)),
        "p99_millis",
        BenchReport.rounded(millis(99)),
        "server_cores",
        BenchReport.rounded(cores()),
        "compiler_cores",
        BenchReport.rounded(compilerSeconds / seconds),
        "server_cpu_micros_each",
        BenchReport.rounded(cpuMicrosEach()));
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%7.0f/s  p50 %6.1f ms  p99 %6.1f ms  servers %.3f cores, compiling %.2f",
        perSecond(),
        millis(50),
        millis(99),
        cores(),
        compilerSeconds / seconds);
  }
}
