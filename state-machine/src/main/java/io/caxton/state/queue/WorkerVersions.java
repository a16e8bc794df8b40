package io.caxton.state.queue;

import io.caxton.state.order.TaskPhase;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import io.caxton.v1.Task;
import io.caxton.v1.WorkerDeclaration;
import io.caxton.v1.WorkerVersion;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The versions of one function's workers, in the order of their first registration. */
public final class WorkerVersions {
  /**
   * Unused versions are remembered, so that a restart of an old worker does not make it the newest.
   */
  private static final int REMEMBERED_MAX = 100;

  private final Map<String, WorkerVersion> byName = new LinkedHashMap<>();
  private String current = "";

  WorkerVersions(Queue stored) {
    for (WorkerVersion version : stored.getVersionsList()) {
      byName.put(version.getName(), version);
      current = version.getCurrent() ? version.getName() : current;
    }
  }

  Collection<WorkerVersion> all() {
    return byName.values();
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  public boolean has(String version) {
    return byName.containsKey(version);
  }

  boolean hasWorkers() {
    return get(current).getWorkers() > 0;
  }

  /** Whether workers of this version get the tasks that are not pinned to one. */
  public boolean startsRuns(String version) {
    return version.equals(current) || !hasWorkers();
  }

  /** The options that the current version declares. */
  public List<NewTask> functions() {
    return get(current).getFunctionsList();
  }

  boolean isKeyed() {
    return get(current).getKeyed();
  }

  /** Whether running workers rely on a version or on options. */
  boolean isInUse() {
    return hasWorkers() && !(current.isEmpty() && functions().isEmpty());
  }

  void copyFrom(WorkerVersions other) {
    byName.putAll(other.byName);
    current = other.current;
  }

  void declare(WorkerDeclaration worker) {
    if (byName.size() > REMEMBERED_MAX) {
      all().stream()
          .filter(
              each ->
                  !each.getCurrent()
                      && each.getWorkers() + each.getUnfinishedRuns() + each.getDeadRuns() == 0)
          .findFirst()
          .ifPresent(unused -> byName.remove(unused.getName()));
    }
    change(
        worker.getVersion(),
        row ->
            row.clearFunctions()
                .addAllFunctions(worker.getFunctionsList())
                .setKeyed(worker.getKeyed()));
  }

  /** Returns whether other workers than before may start runs. */
  boolean countWorker(String version, int more) {
    String before = current;
    // The queue may have been deleted and created again since the worker registered.
    change(version, row -> row.setWorkers(Math.max(0, row.getWorkers() + more)));
    all().stream()
        .filter(each -> each.getWorkers() > 0)
        .forEachOrdered(each -> current = each.getName());
    byName.replaceAll(
        (name, row) -> {
          WorkerVersion.Builder marked = row.toBuilder().setCurrent(name.equals(current));
          return (marked.getCurrent() || row.getWorkers() > 0 ? marked : marked.clearFunctions())
              .build();
        });
    return !before.equals(current) || (!current.isEmpty() && !hasWorkers());
  }

  void countRun(Task task, int more) {
    if (task.getVersion().isEmpty()) {
      return;
    }
    if (TaskPhase.isDeadLetter(task)) {
      change(task.getVersion(), row -> row.setDeadRuns(row.getDeadRuns() + more));
    } else if (!TaskPhase.isFinished(task)) {
      change(task.getVersion(), row -> row.setUnfinishedRuns(row.getUnfinishedRuns() + more));
    }
  }

  private WorkerVersion get(String version) {
    return byName.getOrDefault(version, WorkerVersion.getDefaultInstance());
  }

  private void change(String version, UnaryOperator<WorkerVersion.Builder> change) {
    byName.put(version, change.apply(get(version).toBuilder().setName(version)).build());
  }
}
