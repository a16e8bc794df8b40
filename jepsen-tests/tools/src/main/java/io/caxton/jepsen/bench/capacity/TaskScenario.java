package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.client.console.Text;
import io.caxton.jepsen.bench.capacity.TaskMix.Kind;
import io.caxton.v1.BudgetsGrpc;
import io.caxton.v1.PutBudgetRequest;
import java.util.EnumSet;
import java.util.List;

/** Waiting tasks of ten kinds. One kind falls due all at the same time. */
final class TaskScenario implements Scenario {
  private static final int CLOCK_TOLERANCE_MILLIS = 100;

  private final Load load;
  private final CapacityWorkload workload;
  private final Figures figures;
  private final int burstSize;
  private final Backlog mixed;
  private final Backlog retried;
  private final Backlog delayed;
  private final Backlog burst;
  private long delayMillis;
  private long dueWallMillis;

  TaskScenario(Load load, CapacityWorkload workload, Figures figures) {
    this.load = load;
    this.workload = workload;
    this.figures = figures;
    burstSize = (int) ((long) workload.size() * workload.burstPercent() / 100);
    int perKind = (workload.size() - burstSize) / 9;
    List<Kind> features = List.copyOf(EnumSet.complementOf(EnumSet.of(Kind.PLAIN)));
    mixed =
        new Backlog(
            load,
            "mixed",
            workload.size() - burstSize - 2 * perKind,
            new TaskMix(features, workload.payloadBytes(), workload.orderingKeys()));
    TaskMix plain = new TaskMix(List.of(Kind.PLAIN), workload.payloadBytes(), 0);
    retried = new Backlog(load, "retried", perKind, plain);
    delayed = new Backlog(load, "delayed", perKind, plain);
    burst = new Backlog(load, "burst", burstSize, plain);
  }

  /** Timers must outlast the fill and the restart, so they are set last, from the speed so far. */
  @Override
  public void fill() {
    load.newCaller()
        .write(
            BudgetsGrpc.getPutBudgetMethod(),
            PutBudgetRequest.newBuilder()
                .setLimit(TaskMix.CHARGE.toBuilder().setAmount(workload.size()))
                .build());
    mixed.submit(task -> task);
    retried.submit(task -> task);
    long marginMillis = workload.marginSeconds() * 1_000L;
    long millisPerKind = load.busyNanos() / 1_000_000 / 8;
    long burstMillis = millisPerKind * 9 * burstSize / (workload.size() - burstSize);
    delayMillis = 7 * millisPerKind + burstMillis + marginMillis;
    retried.failAll(delayMillis);
    delayed.submit(task -> task.setDelayMillis(delayMillis));
    dueWallMillis = System.currentTimeMillis() + burstMillis + marginMillis;
    burst.submit(task -> task.setDueWallMillis(dueWallMillis));
  }

  @Override
  public void drain() {
    observeBurst();
    burst.completeAll();
    mixed.completeAll();
    for (Backlog backlog : List.of(retried, delayed)) {
      backlog.awaitDue(delayMillis);
      backlog.completeAll();
    }
  }

  private void observeBurst() {
    CapacityCaller caller = load.newCaller();
    long term = load.term();
    long waiting = burst.notDue(caller);
    long leftMillis = dueWallMillis - System.currentTimeMillis();
    figures.put("delayed_after_restart", waiting + retried.notDue(caller) + delayed.notDue(caller));
    figures.put("burst_tasks", waiting, waiting == burstSize);
    System.err.println(
        leftMillis > 0
            ? "the burst is due in " + Text.millis(leftMillis)
            : "the burst began before the restart ended; increase --margin-seconds");
    Load.awaitZero(
        "first burst task due", leftMillis, () -> burst.notDue(caller) == burstSize ? 1 : 0);
    long began = System.currentTimeMillis();
    verify(
        began >= dueWallMillis - CLOCK_TOLERANCE_MILLIS,
        "tasks fell due %d ms early",
        dueWallMillis - began);
    figures.put("burst_start_lag_millis", began - dueWallMillis);
    burst.awaitDue(0);
    figures.put("burst_ready_millis", System.currentTimeMillis() - began);
    long elections = load.term() - term;
    figures.put("burst_elections", elections, elections == 0);
  }
}
