package io.caxton.client.agent.effect;

import java.lang.management.ManagementFactory;
import java.util.concurrent.ForkJoinPool;
import javax.management.JMException;
import javax.management.ObjectName;

/** Gives a branch time to pass its outcome through threads that never call the run. */
final class HandOver {
  private static final long MILLIS = 4;
  private static final int COUNT_MAX = 100;

  /** Limits what a pass waits for pools, which other work can keep busy. */
  private static final long QUEUED_MILLIS_MAX = 10_000;

  private final Activity activity;
  private final long millis;
  private int count;
  private int unseenThreads;
  private boolean open;
  private long queuedMillis;

  /** Since when the pools have had no queued work, or 0 before the branch is idle. */
  private long drainedMillis;

  HandOver(Activity activity, int replays) {
    this.activity = activity;
    millis = MILLIS << (2 * Math.min(replays, 3));
  }

  /** A branch is about to get an outcome. */
  void begin() {
    count++;
    open = true;
    drainedMillis = 0;
    unseenThreads = activity.unseenThreads.get();
  }

  /** Call this when the threads that are in sight are idle. */
  boolean isInProgress() {
    boolean forked = activity.unseenThreads.get() > unseenThreads;
    if (!open || (count > COUNT_MAX && !forked)) {
      return false;
    }
    long now = Threads.millis();
    if (drainedMillis == 0) {
      drainedMillis = now;
    }
    if (queuedMillis < QUEUED_MILLIS_MAX && hasQueuedWork(forked)) {
      queuedMillis += now - drainedMillis;
      drainedMillis = now;
    }
    open = now - drainedMillis < millis;
    return open;
  }

  private static boolean hasQueuedWork(boolean forked) {
    ForkJoinPool common = ForkJoinPool.commonPool();
    // A pool whose threads are all in operations cannot take more work before a delivery.
    return (common.hasQueuedSubmissions()
            && common.getActiveThreadCount() < common.getParallelism())
        || (forked && hasQueuedVirtualThreads());
  }

  private static boolean hasQueuedVirtualThreads() {
    try {
      ObjectName scheduler = new ObjectName("jdk.management:type=VirtualThreadScheduler");
      return ManagementFactory.getPlatformMBeanServer()
                  .getAttribute(scheduler, "QueuedVirtualThreadCount")
              instanceof Long count
          && count > 0;
    } catch (JMException beforeJdk24) {
      return false;
    }
  }
}
