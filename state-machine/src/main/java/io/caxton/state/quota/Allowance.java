package io.caxton.state.quota;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.frame.Demand;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.Quota;
import io.caxton.v1.Refusal;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** What the running command may still add to a fleet. */
public final class Allowance {
  /** Running work may need to write before it can finish and free space. */
  private static final int RUNNING_FACTOR = 2;

  private final String fleet;
  private final Quota quota;
  private long tasks;
  private long bytes;

  public Allowance(Replica replica, Fleet fleet) {
    this.fleet = fleet.name();
    quota = quotaOf(fleet);
    tasks = quota.getWaitingTasks() == 0 ? 0 : FleetQueues.of(fleet).pendingTasks();
    bytes = replica.stampedBytes();
  }

  static Quota quotaOf(Fleet fleet) {
    return Objects.requireNonNullElse(
        fleet.row(FleetTable.QUOTAS, fleet.name()), Quota.getDefaultInstance());
  }

  /** The size up to which a fleet accepts this demand. */
  public static long bytesMax(Quota quota, Demand demand) {
    return quota.getStoredBytes() * (demand.running() ? RUNNING_FACTOR : 1);
  }

  public Optional<Refusal> check(NewTask task) {
    return check(new Demand(1, bytesOf(task), false));
  }

  public void add(NewTask task) {
    tasks++;
    bytes += bytesOf(task);
  }

  private long bytesOf(NewTask task) {
    return quota.getStoredBytes() == 0 ? 0 : task.getSerializedSize() + Demand.TASK_BYTES;
  }

  public Optional<Refusal> check(Demand demand) {
    if (exceeds(tasks, demand.tasks(), quota.getWaitingTasks())) {
      return Optional.of(
          refusal(
              fleet,
              "waiting_tasks",
              tasks,
              quota.getWaitingTasks(),
              demand.tasks(),
              "Let workers finish tasks, cancel some"));
    }
    if (exceeds(bytes, demand.bytes(), bytesMax(quota, demand))) {
      return Optional.of(
          refusal(
              fleet,
              "stored_bytes",
              bytes,
              quota.getStoredBytes(),
              demand.bytes(),
              "Delete data, shorten its retention"));
    }
    return Optional.empty();
  }

  private static boolean exceeds(long usage, long added, long limit) {
    return limit != 0 && added > 0 && usage + added > limit;
  }

  static Refusal refusal(
      String fleet, String quota, long usage, long limit, long added, String remedy) {
    return Refusals.of(
        ErrorReason.QUOTA_EXCEEDED,
        String.format(
            Locale.ROOT,
            "fleet \"%s\" would exceed its %s quota: it uses %d of %d and needs %d more. %s, or ask"
                + " an operator to raise the quota",
            fleet,
            quota,
            usage,
            limit,
            added,
            remedy),
        "fleet",
        fleet,
        "limit",
        Long.toString(limit),
        "quota",
        quota,
        "usage",
        Long.toString(usage));
  }
}
