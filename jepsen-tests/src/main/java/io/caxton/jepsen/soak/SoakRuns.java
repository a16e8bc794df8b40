package io.caxton.jepsen.soak;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.OutputListener;
import io.caxton.client.durable.RunCancelled;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.WaitCancelled;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Submits and handles runs, and accounts for each one before it is purged. */
final class SoakRuns {
  static final Workflow<String, String> STEADY = workflow("steady");
  static final Workflow<String, String> WAVE = workflow("wave");
  static final Workflow<String, String> CHILD = workflow("child");
  static final String SIGNAL = "wake";
  static final String ACCEPTED = "runs_accepted";
  static final String VERIFIED = "runs_verified";

  private static final String PLANNED_FAILURE = "planned failure of ";
  private static final int INPUT_BYTES_MAX = 1 << 20;

  private final CaxtonClient client;
  private final Retries retries;
  private final SoakReport report;

  SoakRuns(CaxtonClient client, Retries retries, SoakReport report) {
    this.client = client;
    this.retries = retries;
    this.report = report;
  }

  /** Leases that expire on a slow machine must not use up a run's attempts. */
  private static Workflow<String, String> workflow(String name) {
    return Workflow.of(name, String.class, String.class).retry(100, Duration.ofMillis(100));
  }

  Worker startWorker() {
    return Worker.builder(client)
        .handle(STEADY, SoakRuns::handle)
        .handle(WAVE, SoakRuns::handle)
        .handle(CHILD, (run, input) -> input)
        .onAttemptEnd(end -> report.count("attempts_" + end.kind().name().toLowerCase(Locale.ROOT)))
        .concurrency(16)
        .lease(Duration.ofMinutes(1))
        .closeGrace(Duration.ofSeconds(1))
        .start();
  }

  private static String handle(DurableRun run, String input) {
    Job job =
        Job.verified(input)
            .orElseThrow(
                () ->
                    new FinalFailure(
                        "the handler got a corrupt input of " + input.length() + " characters"));
    String result = run.step("verify", String.class, job::result);
    switch (job.kind()) {
      case SIGNAL -> run.signal("wait", SIGNAL, Void.class);
      case TIMER -> run.sleepUntil("wait", Instant.ofEpochMilli(job.dueWallMillis()));
      case CHILD -> {
        try {
          return run.call("wait", CHILD, result);
        } catch (WaitCancelled cancelled) {
          return result;
        }
      }
      case STREAM -> job.output().forEach(run::say);
      case FAIL -> throw new FinalFailure(PLANNED_FAILURE + result);
    }
    return result;
  }

  /** Takes a sleeping, a failing and a streaming run from submission to purge. */
  void steadyBatch(Random random) throws Exception {
    List<Job> jobs = new ArrayList<>();
    for (Job.Kind kind : List.of(Job.Kind.TIMER, Job.Kind.FAIL, Job.Kind.STREAM)) {
      long seed = random.nextLong(Long.MAX_VALUE);
      jobs.add(
          new Job(
              "s" + seed,
              kind,
              System.currentTimeMillis() + 1_000,
              INPUT_BYTES_MAX >> random.nextInt(13),
              seed));
      submit(STEADY, jobs.getLast());
    }
    verifyOutput(jobs.getLast());
    for (Job job : jobs) {
      verify(STEADY, job);
    }
    changeAll(STEADY, TaskChange.TASK_CHANGE_PURGE);
  }

  void submit(Workflow<String, String> workflow, Job job) throws Exception {
    retries.call(
        "submitting run " + job.id(), () -> workflow.submit(client, job.id(), job.input()));
    report.count(ACCEPTED);
  }

  void verify(Workflow<String, String> workflow, Job job) throws Exception {
    try {
      String result =
          retries.call(
              "accepted run " + job.id(),
              () -> workflow.handle(client, job.id()).result(Retries.PATIENCE));
      if (job.kind() == Job.Kind.FAIL || !job.result().equals(result)) {
        throw new Violation("run " + job.id() + " has the wrong result: " + result);
      }
    } catch (RunFailed | RunCancelled ended) {
      if (!ended.getMessage().contains(PLANNED_FAILURE + job.result())) {
        throw new Violation(ended.getMessage());
      }
    }
    report.count(VERIFIED);
  }

  private void verifyOutput(Job job) throws Exception {
    String output =
        retries.join(
            "following run " + job.id(),
            () -> {
              Transcript transcript = new Transcript(new StringBuilder());
              return STEADY
                  .handle(client, job.id())
                  .follow(transcript)
                  .thenApply(ended -> transcript.text().toString());
            });
    if (!output.equals(String.join("", job.output()))) {
      throw new Violation("run " + job.id() + " streamed the wrong output: " + output);
    }
    report.count("streams_verified");
  }

  private record Transcript(StringBuilder text) implements OutputListener {
    @Override
    public void onText(String more) {
      text.append(more);
    }

    @Override
    public void onRewind(String retained) {
      text.replace(0, text.length(), retained);
    }
  }

  void changeAll(Workflow<?, ?> workflow, TaskChange change) throws Exception {
    ChangeTasksRequest.Builder request = ChangeTasksRequest.newBuilder().setChange(change);
    request.getFilterBuilder().setQueue(workflow.name());
    request.getPageBuilder().setSize(1_000);
    retries.join(
        change + " in queue " + workflow.name(),
        () -> client.tasks().changeAll(request.build(), progress -> {}));
    report.count("bulk_changes");
  }

  Queue queue(Workflow<?, ?> workflow) throws Exception {
    return retries
        .join(
            "reading queue " + workflow.name(),
            () -> client.queues().get(workflow.name(), ReadOptions.getDefaultInstance()))
        .getQueue();
  }

  /** Compares the cluster's totals with the test's, once the load has stopped. */
  void requireAllAccountedFor() throws Exception {
    long stored = queue(STEADY).getSubmittedTotal() + queue(WAVE).getSubmittedTotal();
    long left =
        retries
            .join(
                "counting tasks",
                () ->
                    client
                        .tasks()
                        .count(TaskFilter.getDefaultInstance(), ReadOptions.getDefaultInstance()))
            .getCount();
    if (stored != report.total(ACCEPTED) || stored != report.total(VERIFIED) || left != 0) {
      throw new Violation(
          "%d runs were accepted and %d verified, but the cluster stored %d and has %d left after the purges"
              .formatted(report.total(ACCEPTED), report.total(VERIFIED), stored, left));
    }
  }
}
