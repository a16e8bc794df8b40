package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.LeaderPosition;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads through the leader again and again, and keeps the longest time without an answer. */
final class ServiceGap implements AutoCloseable {
  private static final long PAUSE_MILLIS = 20;

  private final CaxtonClient client;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private long answeredNanos;
  private long longestNanos;

  ServiceGap(CaxtonClient client) {
    this.client = client;
    CaxtonException.join(LeaderPosition.read(client));
    answeredNanos = System.nanoTime();
    timer.scheduleWithFixedDelay(this::read, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void read() {
    LeaderPosition.read(client).thenRun(this::answered).exceptionally(gapGoesOn -> null).join();
  }

  private synchronized void answered() {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - answeredNanos);
    answeredNanos = now;
  }

  synchronized long longestMillis() {
    return Math.max(longestNanos, System.nanoTime() - answeredNanos) / 1_000_000;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
