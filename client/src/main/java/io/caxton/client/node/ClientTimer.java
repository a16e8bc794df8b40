package io.caxton.client.node;

import io.grpc.Deadline;

/** The clock and scheduler behind a client's calls. Tests replace it to control time. */
public interface ClientTimer {
  long nanoTime();

  /** Returns the deadline for a gRPC call that may take this long. */
  Deadline deadlineAfter(long nanos);

  /** Runs the task once, and never within this call, because the caller may hold a lock. */
  void later(long nanos, Runnable task);

  /** Runs the task repeatedly, with this delay before each run. */
  void every(long nanos, Runnable task);

  /** Stops the repeated tasks. */
  void shutdown();
}
