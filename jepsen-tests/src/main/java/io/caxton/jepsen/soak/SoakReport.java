package io.caxton.jepsen.soak;

import io.caxton.client.console.Json;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Collects what a soak test did and found. Thread-safe. */
final class SoakReport {
  private static final List<String> VERDICTS = List.of("passed", "failed", "inconclusive");

  private final PrintWriter progress;
  private final long beganNanos = System.nanoTime();
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
  private final List<Usage> usage = new CopyOnWriteArrayList<>();
  private volatile String reason =
      "no node exited unless killed, heap and disk levelled off, and every run is accounted for";
  private volatile int exitCode;

  SoakReport(PrintWriter progress) {
    this.progress = progress;
  }

  Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  void progress(String text) {
    Duration elapsed = elapsed();
    progress.printf("%3d:%02d %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), text).flush();
  }

  void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  long total(String what) {
    return counts.getOrDefault(what, 0L);
  }

  void measured(Usage sample) {
    usage.add(sample);
    progress("MiB in use: heap " + sample.heapMib() + ", disk " + sample.diskMib());
  }

  List<Usage> usage() {
    return List.copyOf(usage);
  }

  void failed(Throwable cause) {
    boolean violation = cause instanceof Violation;
    exitCode = violation ? 1 : 2;
    reason = violation ? cause.getMessage() : cause.toString();
    if (!violation) {
      cause.printStackTrace(progress);
      progress.flush();
    }
  }

  int exitCode() {
    return exitCode;
  }

  String text() {
    StringBuilder text = new StringBuilder();
    counts.forEach(
        (what, count) -> text.append("%8d %s%n".formatted(count, what.replace('_', ' '))));
    return text + VERDICTS.get(exitCode) + ": " + reason;
  }

  Map<String, Object> toMap(SoakPlan plan) {
    return Json.object(
        "verdict",
        VERDICTS.get(exitCode),
        "reason",
        reason,
        "seed",
        plan.seed(),
        "seconds",
        elapsed().toSeconds(),
        "folder",
        plan.folder().toString(),
        "counts",
        counts,
        "usage",
        usage.stream()
            .map(one -> Json.object("heap_mib", one.heapMib(), "disk_mib", one.diskMib()))
            .toList());
  }
}
