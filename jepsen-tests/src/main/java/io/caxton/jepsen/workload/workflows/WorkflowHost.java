package io.caxton.jepsen.workload.workflows;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.demo.process.ParentWatch;
import io.caxton.jepsen.workload.Calls;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A worker process, started with ADDRESSES PREFIX. It prints each observation as RUN WHAT KEY FENCE
 * VALUE.
 */
public final class WorkflowHost {
  static final int ROUNDS = 3;
  static final Duration SLEEP = Duration.ofMillis(700);
  static final String CLEANUP_STEP = "cleanup";

  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final int RACE_MILLIS = 200;

  private final DurableRun run;
  private final String id;

  private WorkflowHost(DurableRun run, String id) {
    this.run = run;
    this.id = id;
  }

  static Workflow<String, Void> rounds(String prefix) {
    return workflow(prefix + "-rounds");
  }

  static Workflow<String, Void> cleanup(String prefix) {
    return workflow(prefix + "-cleanup");
  }

  private static Workflow<String, Void> workflow(String name) {
    return Workflow.of(name, String.class, Void.class).retry(1_000, Duration.ofMillis(1));
  }

  public static void main(String[] args) {
    ParentWatch.start();
    CaxtonClient client = CaxtonClient.builder().environment(Map.of()).addresses(args[0]).build();
    String prefix = args[1];
    Worker.Builder worker =
        Worker.builder(client)
            .lease(LEASE)
            // Most runs then replay after a wait, which checks the histories that nodes return.
            .cachedRuns(1)
            .handle(
                rounds(prefix),
                (run, id) -> {
                  new WorkflowHost(run, id).runRounds(prefix);
                  return null;
                })
            .handle(
                cleanup(prefix),
                (run, id) -> {
                  new WorkflowHost(run, id).step(CLEANUP_STEP);
                  return null;
                });
    Calls.untilAnswered(() -> CompletableFuture.completedFuture(worker.start())).awaitStopped();
  }

  private void runRounds(String prefix) {
    run.onCancel("undo", cleanup(prefix), id);
    // The cleanup is stored before the next step starts, which is the action that it would undo.
    run.step("arm", () -> observe("armed", "undo", 0));
    for (int round = 0; round < ROUNDS; round++) {
      observe("received", round, raceForSignal(round));
      step(round + "/step");
      observe("sleeping", round, System.currentTimeMillis());
      run.scope(round).sleep("sleep", SLEEP);
      observe("woke", round, System.currentTimeMillis());
    }
    // The client sends this last, so any signal that is still buffered afterwards is a duplicate.
    run.signal("finish", "finish", Integer.class);
    run.signal("extra", "item", Integer.class, Duration.ZERO)
        .ifPresent(extra -> observe("received", ROUNDS, extra));
  }

  /** A wait that loses the race must leave its signal for the next wait. */
  private int raceForSignal(int round) {
    DurableRun scope = run.scope(round);
    Pending<Integer> signal = scope.startSignal("early", "item", Integer.class);
    Pending<Void> rival =
        round % 2 == 0
            ? scope.startSleep("timer", Duration.ofMillis(RACE_MILLIS))
            : scope.startStep(
                "work",
                Void.class,
                () -> {
                  Thread.sleep(RACE_MILLIS);
                  return null;
                });
    boolean signalWon = scope.any("race", signal, rival) == signal;
    observe("won", round, signalWon ? 0 : 1);
    return signalWon ? signal.get() : scope.signal("late", "item", Integer.class);
  }

  private void step(String key) {
    long recorded =
        run.step(
            key,
            Long.class,
            () -> {
              observe("ran", key, run.task().fence());
              Thread.sleep(20);
              return run.task().fence();
            });
    observe("recorded", key, recorded);
  }

  /** Writes the line in one system call, so that a kill cannot cut it short. */
  private void observe(String what, Object key, long value) {
    System.out.print(id + ' ' + what + ' ' + key + ' ' + run.task().fence() + ' ' + value + '\n');
    System.out.flush();
  }
}
