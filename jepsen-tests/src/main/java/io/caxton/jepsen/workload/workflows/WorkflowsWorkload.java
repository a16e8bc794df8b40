package io.caxton.jepsen.workload.workflows;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.checker.Checker;
import io.caxton.jepsen.checker.Statistics;
import io.caxton.jepsen.checker.WellFormed;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Calls;
import io.caxton.jepsen.workload.Context;
import io.caxton.jepsen.workload.Pauses;
import io.caxton.jepsen.workload.Workload;
import io.caxton.v1.GetQueueResponse;
import io.caxton.v1.ReadOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs typed workflows with steps, signals, sleeps, races and cleanups in worker processes that are
 * killed.
 */
public final class WorkflowsWorkload implements Workload {
  private static final int CLIENTS = 4;
  private static final int CALL_PAUSE_MILLIS = 350;
  private static final int KILL_PAUSE_MILLIS = 4_000;

  /** A run that has lost many workers first waits for a retry backoff of up to a minute. */
  private static final Duration DRAIN = Duration.ofSeconds(150);

  private final List<WorkflowClient> clients = new ArrayList<>();
  private final AtomicInteger runs = new AtomicInteger();
  private CaxtonClient client;
  private HostPool hosts;

  @Override
  public String name() {
    return "workflows";
  }

  @Override
  public String description() {
    return "checks the steps, signals, sleeps, races and cleanups of typed workflows while worker"
        + " processes are killed";
  }

  @Override
  public void setUp(Context context) {
    client = context.client(Calls.TIMEOUT);
    hosts = new HostPool(context);
    // A worker creates this queue just before it is ready.
    Calls.untilAnswered(() -> queue(WorkflowHost.cleanup(context.prefix())));
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          new WorkflowClient(context, client, i, () -> runId(context, runs.getAndIncrement())));
    }
  }

  private static String runId(Context context, int number) {
    return context.prefix() + "-" + number;
  }

  @Override
  public List<Worker> workers(Context context) {
    List<Worker> workers = new ArrayList<>(clients(context));
    Pauses pace = new Pauses(context.random("kills"), KILL_PAUSE_MILLIS);
    workers.add(
        () -> {
          killWorker(Calls.TIMEOUT);
          pace.pause();
        });
    return workers;
  }

  /** The load without any kills, for a caller that uses {@link #killWorker} itself. */
  public List<Worker> clients(Context context) {
    return IntStream.range(0, CLIENTS)
        .mapToObj(
            i -> Pauses.each(clients.get(i)::step, context.random("pace" + i), CALL_PAUSE_MILLIS))
        .toList();
  }

  /**
   * Kills and replaces a busy worker process. Returns false if none was busy within the timeout.
   */
  public boolean killWorker(Duration timeout) throws InterruptedException {
    return hosts.killBusy(timeout);
  }

  @Override
  public void drain(Context context) {
    // If the time runs out, the checker reports the runs that have not ended.
    Calls.untilPresent(DRAIN, () -> Optional.of(context.prefix()).filter(this::isDrained));
    hosts.stop();
    Caller caller = new Caller(context);
    for (int i = 0; i < runs.get(); i++) {
      String id = runId(context, i);
      caller.look(
          "end",
          id,
          null,
          () -> Calls.untilAnswered(() -> client.tasks().get(id)),
          task -> task.getState().name());
    }
  }

  private boolean isDrained(String prefix) {
    return clients.stream().allMatch(WorkflowClient::finish)
        && Stream.of(WorkflowHost.rounds(prefix), WorkflowHost.cleanup(prefix))
            .map(workflow -> Calls.untilAnswered(() -> queue(workflow)).getQueue())
            .allMatch(queue -> queue.getPendingTasks() + queue.getRunningTasks() == 0);
  }

  private CompletableFuture<GetQueueResponse> queue(Workflow<?, ?> workflow) {
    return client.queues().get(workflow.name(), ReadOptions.getDefaultInstance());
  }

  @Override
  public List<Checker> checkers() {
    return List.of(
        new WellFormed(),
        new Statistics(),
        WorkflowChecker.exercised(WorkflowChecker.DRIFT_PERCENT));
  }
}
