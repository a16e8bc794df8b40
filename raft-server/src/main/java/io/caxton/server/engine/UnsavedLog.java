package io.caxton.server.engine;

import io.caxton.v1.Command;
import io.caxton.v1.Record;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The log behind the newest snapshot, which a start would have to replay. It is long by its bytes,
 * its records, its new tasks or the time that applying it took. Not thread-safe.
 */
final class UnsavedLog {
  /** A node that never catches up must not replay more and more at each start. */
  private static final int CATCH_UP_FACTOR = 8;

  /** The log behind a large snapshot: at least this part of the bound. */
  private static final int LOG_SHARE_MIN = 4;

  /** A byte of log takes this many times as long to replay as one of a snapshot to load. */
  private static final int SNAPSHOT_DISCOUNT = 4;

  /** About half a second for a node that has just started; the tasks take twice that. */
  private static final long RECORDS_MAX = 900;

  /**
   * Both bounds are stretched by chance, up to this: nodes that write their snapshots at the same
   * time leave no majority undisturbed.
   */
  private static final double STRETCH_MAX = 1.25;

  private static final long TASKS_MAX = 70_000;

  /** Covers small records that change many rows, such as sweeps, claims and deletions. */
  private static final long APPLY_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** Any longer time for one record is a pause of the process, which a replay does not repeat. */
  private static final long RECORD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /** A bound of bytes above this raises those of records and tasks with it. */
  private static final double USUAL_BYTES_MAX = 64 << 20;

  /** What came in less time is replayed soon enough, by a machine that fast. */
  private static final long WORK_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  /** Between two snapshots: a backup waits for such a gap. */
  private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** When the writes have come to rest, this part of a bound is worth a snapshot. */
  private static final int RESTING_PART = 4;

  private static final long RESTING_BYTES = 16 << 20;

  /** From one look to the next; renewals and ticks stay below. */
  private static final long RESTING_GROWTH_BYTES_MAX = 16 << 10;

  private static final long RESTING_GROWTH_RECORDS_MAX = 4;

  private final long bytesMax;
  private final double workMax;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private double stretch;
  private long bytes;
  private long records;
  private long tasks;
  private long applyNanos;
  private long previousBytes;
  private long clearedNanos;
  private boolean still;
  private long notBeforeNanos;
  private long lookedBytes;
  private long lookedRecords;

  UnsavedLog(long bytesMax, LongSupplier nanoTime, RandomGenerator random) {
    this.random = random;
    stretch = random.nextDouble(1, STRETCH_MAX);
    this.bytesMax = bytesMax;
    this.nanoTime = nanoTime;
    workMax = Math.max(1, (double) bytesMax / USUAL_BYTES_MAX);
    notBeforeNanos = nanoTime.getAsLong();
    clearedNanos = notBeforeNanos;
  }

  void add(Record record) {
    bytes += record.getSerializedSize();
    records++;
    for (Command command : record.getCommandsList()) {
      tasks += command.getSubmitTasks().getTasksCount();
    }
  }

  void applied(long nanos) {
    applyNanos += Math.min(nanos, RECORD_NANOS_MAX);
  }

  /** 1 where records or tasks reach their usual bound. */
  private double work() {

    return Math.max((double) records / RECORDS_MAX, (double) tasks / TASKS_MAX) / stretch;
  }

  /** A snapshot was begun. */
  void clear() {
    stretch = random.nextDouble(1, STRETCH_MAX);
    previousBytes = bytes;
    clearedNanos = nanoTime.getAsLong();
    bytes = 0;
    records = 0;
    tasks = 0;
    applyNanos = 0;
    notBeforeNanos = nanoTime.getAsLong() + WORK_NANOS_MIN;
  }

  /** That snapshot has ended. */
  void written() {
    long now = nanoTime.getAsLong();
    notBeforeNanos = now + Math.max(GAP_NANOS, notBeforeNanos - now);
  }

  /** A start loads the snapshot, too: the more is in the one, the less may be in the other. */
  boolean isLong(long snapshotBytes) {
    return bytes >= Math.max(bytesMax / LOG_SHARE_MIN, bytesMax - snapshotBytes / SNAPSHOT_DISCOUNT)
        || (Math.max(work(), applyNanos / stretch / APPLY_NANOS_MAX) >= workMax
            && nanoTime.getAsLong() - notBeforeNanos >= 0);
  }

  /** For a node that still replays its log: a snapshot meanwhile makes the start longer. */
  boolean isVeryLong() {
    return bytes >= bytesMax * CATCH_UP_FACTOR
        || work() >= workMax * LOG_SHARE_MIN * CATCH_UP_FACTOR;
  }

  boolean isOlderThan(Duration age) {
    return nanoTime.getAsLong() - clearedNanos >= age.toNanos();
  }

  /**
   * The log is kept back to the snapshot before the newest one, however long it has been resting.
   */
  boolean wastesDisk() {
    return still && previousBytes + bytes >= RESTING_BYTES;
  }

  /** One look, every second or so: whether it is fairly long and has stopped growing. */
  boolean rests() {
    still = Math.abs(bytes - lookedBytes) <= RESTING_GROWTH_BYTES_MAX;
    boolean few = Math.abs(records - lookedRecords) <= RESTING_GROWTH_RECORDS_MAX;
    lookedBytes = bytes;
    lookedRecords = records;
    return still && (bytes >= RESTING_BYTES || (few && work() * RESTING_PART >= 1));
  }
}
