package io.caxton.jepsen.soak;

import io.caxton.client.CaxtonClient;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Queue;
import io.caxton.v1.SignalResult;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.TaskChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Suspends many runs with large inputs and wakes them all at the same time. */
final class WakeupWaves {
  /** Signals come first, to learn how far ahead a common timer has to be. */
  private static final List<Job.Kind> KINDS =
      List.of(Job.Kind.SIGNAL, Job.Kind.TIMER, Job.Kind.CHILD);

  private static final int INPUT_BYTES = 500_000;

  private final SoakPlan plan;
  private final CaxtonClient client;
  private final SoakRuns runs;
  private final Retries retries;
  private final SoakReport report;
  private final Random random;
  private int started;
  private int completed;
  private long suspendMillis;

  WakeupWaves(
      SoakPlan plan, CaxtonClient client, SoakRuns runs, Retries retries, SoakReport report) {
    this.plan = plan;
    this.client = client;
    this.runs = runs;
    this.retries = retries;
    this.report = report;
    random = new Random(plan.seed());
  }

  boolean hasCoveredEveryKind() {
    return completed >= KINDS.size();
  }

  /** Runs one wave from submission to purge. It is repeated if its timer fired too soon. */
  void next() throws Exception {
    Job.Kind kind = KINDS.get(completed % KINDS.size());
    String cause = kind.name().toLowerCase(Locale.ROOT);
    started++;
    retries.join("pausing the children", () -> client.queues().pause(SoakRuns.CHILD.name()));
    long began = System.currentTimeMillis();
    long due = kind == Job.Kind.TIMER ? began + suspendMillis * 3 / 2 + 5_000 : Long.MAX_VALUE;
    List<Job> jobs = new ArrayList<>();
    for (int i = 0; i < plan.waveRuns(); i++) {
      jobs.add(new Job("w" + started + "-" + i, kind, due, INPUT_BYTES, random.nextLong()));
    }
    forEach(jobs, job -> runs.submit(SoakRuns.WAVE, job));
    boolean together = awaitSuspended(due);
    suspendMillis = System.currentTimeMillis() - began;
    report.progress(
        "wave "
            + started
            + ": "
            + (together
                ? jobs.size() + " runs wait for a " + cause
                : "the timer fired before all runs waited for it"));
    switch (kind) {
      case SIGNAL -> signal(jobs);
      case CHILD -> endChildren();
      default -> Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
    }
    forEach(jobs, job -> runs.verify(SoakRuns.WAVE, job));
    runs.changeAll(SoakRuns.WAVE, TaskChange.TASK_CHANGE_PURGE);
    runs.changeAll(SoakRuns.CHILD, TaskChange.TASK_CHANGE_PURGE);
    report.progress("wave " + started + ": all runs are verified and purged");
    if (together) {
      completed++;
      report.count(cause + "_waves");
    }
  }

  private interface JobCall {
    void run(Job job) throws Exception;
  }

  /** Overlaps a few calls, because round trips are slow on a busy machine. */
  private static void forEach(List<Job> jobs, JobCall call) throws Exception {
    ExecutorService callers = Executors.newFixedThreadPool(4, Thread.ofVirtual().factory());
    try {
      List<Future<Job>> calls = new ArrayList<>();
      for (Job job : jobs) {
        calls.add(
            callers.submit(
                () -> {
                  call.run(job);
                  return job;
                }));
      }
      for (Future<Job> pending : calls) {
        pending.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Violation violation ? violation : e;
    } finally {
      callers.shutdownNow();
    }
  }

  /** Returns false if the due time came first. */
  private boolean awaitSuspended(long dueWallMillis) throws Exception {
    Duration until = report.elapsed().plus(Retries.PATIENCE);
    while (System.currentTimeMillis() < dueWallMillis) {
      Queue queue = runs.queue(SoakRuns.WAVE);
      if (queue.getDelayedTasks() == plan.waveRuns()) {
        return true;
      }
      if (queue.getDeadTasks() > 0 || report.elapsed().compareTo(until) > 0) {
        throw new Violation(
            "only %d of %d accepted runs began to wait, and %d failed"
                .formatted(queue.getDelayedTasks(), plan.waveRuns(), queue.getDeadTasks()));
      }
      Thread.sleep(500);
    }
    return false;
  }

  /** Sends all signals in one request. */
  private void signal(List<Job> jobs) throws Exception {
    SignalTasksRequest.Builder request = SignalTasksRequest.newBuilder();
    jobs.forEach(
        job ->
            request.addSignalsBuilder().setTaskId(job.id()).setName(SoakRuns.SIGNAL).setId("once"));
    for (SignalResult result :
        retries.join("signalling", () -> client.runs().signal(request.build())).getResultsList()) {
      // A repeated request finds runs that the first one has woken.
      if (result.hasRefusal() && result.getRefusal().getReason() != ErrorReason.TASK_FINISHED) {
        throw new Violation("a signal was rejected: " + result.getRefusal().getMessage());
      }
    }
  }

  /** Alternates between one bulk cancellation and letting the worker complete the children. */
  private void endChildren() throws Exception {
    if (completed % 2 == 0) {
      runs.changeAll(SoakRuns.CHILD, TaskChange.TASK_CHANGE_CANCEL);
    }
    retries.join("resuming the children", () -> client.queues().resume(SoakRuns.CHILD.name()));
  }
}
