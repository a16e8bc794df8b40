package io.caxton.client.node;

import io.grpc.Deadline;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The system clock and one daemon thread. */
public final class SystemTimer implements ClientTimer {
  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().name("caxton-client-timer").daemon().factory());

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Deadline deadlineAfter(long nanos) {
    return Deadline.after(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void later(long nanos, Runnable task) {
    try {
      executor.schedule(task, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException afterShutdown) {
      Thread.startVirtualThread(task);
    }
  }

  @Override
  public void every(long nanos, Runnable task) {
    executor.scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void shutdown() {
    executor.shutdown();
  }
}
