package io.caxton.jepsen.bench.loop;

import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Counts what is answered, and how late; warm-up, measurement and drain apart. */
public final class Meter {
  private static final int DIGITS = 3;

  private final LongAdder acked = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final Recorder measured = new Recorder(DIGITS);
  private volatile boolean measuring;
  private volatile Throwable lastFailure;

  /** So many items that were sent, or due, at this time are answered. */
  public void answered(long sinceNanos, int items) {
    acked.add(items);
    if (measuring) {
      measured.recordValueWithCount(Math.max(1, System.nanoTime() - sinceNanos), items);
    }
  }

  void failed(int items, Throwable failure) {
    failed.add(items);
    lastFailure = failure;
  }

  public void measure() {
    measured.reset();
    measuring = true;
  }

  /** Latencies in nanoseconds of all that was answered since {@link #measure}. */
  public Histogram stop() {
    measuring = false;
    return measured.getIntervalHistogram();
  }

  /** As {@link #stop}, and the next measurement begins without a gap. */
  public Histogram lap() {
    return measured.getIntervalHistogram();
  }

  public long acked() {
    return acked.sum();
  }

  public long failed() {
    return failed.sum();
  }

  /** For people; empty if nothing failed. */
  public String failure() {
    return lastFailure == null ? "" : String.valueOf(lastFailure.getMessage());
  }
}
