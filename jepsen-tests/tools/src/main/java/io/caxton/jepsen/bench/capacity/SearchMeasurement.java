package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.client.console.Progress;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.Page;
import io.caxton.v1.TakeSnapshotRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TasksGrpc;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Times the first page of each filter, newest first, before and after a snapshot. */
record SearchMeasurement(Load load, Figures figures, CapacityWorkload workload) {
  private static final int PAGE_SIZE = 50;
  private static final int WARM_UP_ROUNDS = 200;
  private static final int ROUNDS = 51;

  /** Returns the median milliseconds by the name of each figure. */
  Map<String, Double> run() {
    int roots = workload.size() / (RunTrees.CHILDREN + 1);
    new RunTrees(roots, workload.payloadBytes()).fill(load);
    CapacityCaller caller = load.newCaller();
    long runs =
        caller
            .send(TasksGrpc.getCountTasksMethod(), CountTasksRequest.getDefaultInstance())
            .getCount();
    verify(runs == roots * (RunTrees.CHILDREN + 1L), "%d trees have %d runs", roots, runs);
    figures.put("items", runs);
    figures.put("fill_micros_each", load.busyNanos() / 1e3 / runs);
    Task middle =
        caller
            .send(
                TasksGrpc.getGetTaskMethod(),
                GetTaskRequest.newBuilder().setTaskId(Contents.id(roots / 2)).build())
            .getTask();
    List<SearchCase> cases = SearchCase.all(roots, middle.getSubmittedWallMillis());
    figures.put(
        "cold_max_millis",
        cases.stream().mapToDouble(search -> time(caller, search)).max().orElseThrow());
    Map<String, Double> medians = measure(caller, cases, "loaded_");
    caller.send(ClusterGrpc.getTakeSnapshotMethod(), TakeSnapshotRequest.getDefaultInstance());
    medians.putAll(measure(caller, cases, "flushed_"));
    return medians;
  }

  /** The filters take turns, so that a slow moment affects all of them alike. */
  private Map<String, Double> measure(
      CapacityCaller caller, List<SearchCase> cases, String prefix) {
    double[][] millis = new double[cases.size()][ROUNDS];
    try (Progress progress = Progress.of("rounds of searches", WARM_UP_ROUNDS + ROUNDS)) {
      for (int round = 1; round <= WARM_UP_ROUNDS + ROUNDS; round++) {
        for (int i = 0; i < cases.size(); i++) {
          // The last rounds overwrite the warm-up.
          millis[i][round % ROUNDS] = time(caller, cases.get(i));
        }
        progress.at(round);
      }
    }
    Map<String, Double> medians = new LinkedHashMap<>();
    for (int i = 0; i < cases.size(); i++) {
      Arrays.sort(millis[i]);
      medians.put(prefix + cases.get(i).name(), millis[i][ROUNDS / 2]);
    }
    medians.forEach((name, median) -> figures.put(name + "_millis", median));
    return medians;
  }

  private static double time(CapacityCaller caller, SearchCase search) {
    ListTasksRequest request =
        ListTasksRequest.newBuilder()
            .setFilter(search.filter())
            .setNewestFirst(true)
            .setPage(Page.newBuilder().setSize(PAGE_SIZE))
            .build();
    long began = System.nanoTime();
    List<Task> page = caller.send(TasksGrpc.getListTasksMethod(), request).getTasksList();
    double millis = (System.nanoTime() - began) / 1e6;
    long found = page.stream().map(Task::getId).distinct().count();
    verify(
        found == page.size() && found >= Math.min(PAGE_SIZE, search.matches()),
        "the filter %s found %d different runs",
        search.name(),
        found);
    long position = Long.MAX_VALUE;
    for (Task task : page) {
      verify(
          search.selects().test(task) && task.getSubmittedPosition() <= position,
          "the filter %s returned %s wrongly or out of order",
          search.name(),
          task.getId());
      position = task.getSubmittedPosition();
    }
    return millis;
  }
}
