package io.caxton.server.propose;

/**
 * Decides how long commands wait to share a log record. A record costs as much CPU time as dozens
 * of items in it, and callers that have just received responses usually send their next requests
 * immediately. Not thread-safe.
 */
final class GroupCommit {
  /** Fewer concurrent commands may come from one caller, such as a submission and its claim. */
  private static final int COMMANDS_MIN = 3;

  /** Below this weight, waiting saves less time than it takes. */
  private static final int WEIGHT_MIN = 8;

  /** Above this weight, records are large anyway, and waiting would only delay claims. */
  private static final int WEIGHT_MAX = 256;

  /** Waiting for all callers would leave the CPUs idle while the slowest one responds. */
  private static final int EXPECTED_PERCENT = 55;

  /** Waiting stops after this many records in a row without concurrent callers. */
  private static final int LONE_RECORDS_MAX = 8;

  /** A wait lasts about as long as a record takes, so only a cold or slow node reaches this. */
  static final long WAIT_NANOS_MAX = 30_000_000;

  private long expectedWeight;
  private long averageRecordNanos;
  private long untilNanos;
  private int loneRecords = LONE_RECORDS_MAX;

  /** A record was applied. The counts cover that record and all commands that are still pending. */
  void finished(long nowNanos, long tookNanos, int commands, long weight) {
    averageRecordNanos += (Math.min(tookNanos, WAIT_NANOS_MAX) - averageRecordNanos) / 4;
    untilNanos = nowNanos + averageRecordNanos;
    loneRecords = commands >= COMMANDS_MIN ? 0 : Math.min(LONE_RECORDS_MAX, loneRecords + 1);
    expectedWeight =
        loneRecords == LONE_RECORDS_MAX || weight < WEIGHT_MIN || weight > WEIGHT_MAX
            ? 0
            : weight * EXPECTED_PERCENT / 100;
  }

  void proposed(long nowNanos) {
    untilNanos = nowNanos + WAIT_NANOS_MAX;
  }

  /** Zero or less if the waiting commands should be proposed now. */
  long waitNanos(long nowNanos, long oldestNanos, long waitingWeight) {
    return waitingWeight >= expectedWeight
        ? 0
        : Math.min(untilNanos - nowNanos, oldestNanos + WAIT_NANOS_MAX - nowNanos);
  }
}
