package io.caxton.client.fake;

import static org.awaitility.Awaitility.await;

import io.caxton.client.node.ClientTimer;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Time that passes only when a test advances it. Under this timer no gRPC deadline expires. */
public final class ManualTimer implements ClientTimer {
  private record Scheduled(long dueNanos, boolean repeats, Runnable task) {}

  private final Queue<Scheduled> scheduled =
      new PriorityQueue<>(Comparator.comparingLong(Scheduled::dueNanos));
  private long nowNanos;

  @Override
  public synchronized long nanoTime() {
    return nowNanos;
  }

  @Override
  public Deadline deadlineAfter(long nanos) {
    return Deadline.after(1, TimeUnit.DAYS);
  }

  @Override
  public synchronized void later(long nanos, Runnable task) {
    if (nanos <= 0) {
      Thread.startVirtualThread(task);
    } else {
      scheduled.add(new Scheduled(nowNanos + nanos, false, task));
    }
  }

  @Override
  public synchronized void every(long nanos, Runnable task) {
    scheduled.add(
        new Scheduled(
            nowNanos + nanos,
            true,
            () -> {
              task.run();
              every(nanos, task);
            }));
  }

  @Override
  public synchronized void shutdown() {
    scheduled.removeIf(Scheduled::repeats);
  }

  /** Jumps ahead, and then runs each task that is due once, on the calling thread. */
  public void advance(Duration time) {
    List<Runnable> due = new ArrayList<>();
    synchronized (this) {
      nowNanos += time.toNanos();
      while (!scheduled.isEmpty() && scheduled.peek().dueNanos() <= nowNanos) {
        due.add(scheduled.remove().task());
      }
    }
    due.forEach(Runnable::run);
  }

  /** Advances in small steps until the call ends, and returns its result. */
  public <T> T advanceUntilDone(CompletableFuture<T> call) {
    if (!call.isDone()) {
      poll(
          () -> {
            advance(Duration.ofMillis(10));
            return call.isDone();
          });
    }
    return call.join();
  }

  /** Waits until exactly this many tasks are scheduled, not counting the repeated ones. */
  public void awaitScheduled(int tasks) {
    poll(() -> scheduledOnce() == tasks);
  }

  private synchronized long scheduledOnce() {
    return scheduled.stream().filter(task -> !task.repeats()).count();
  }

  private static void poll(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(1)).until(condition);
  }
}
