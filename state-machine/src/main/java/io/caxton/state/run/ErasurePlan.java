package io.caxton.state.run;

import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.queue.Lineages;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.ErasureReport;
import io.caxton.v1.Question;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One round of an erasure: what a frozen state still has of the erased tasks. It reads the fleet's
 * tasks, runs and questions, so the leader makes it outside of any command.
 */
public final class ErasurePlan {
  /** Limits the heap that a round takes for each kind of row. Later rounds find the rest. */
  private static final int ROWS_MAX = 50_000;

  public static final int PARENTS_MAX = 100;

  private final State state;
  private final String fleetName;
  private final FleetView fleet;
  private final ErasedFamily family;
  private final List<Task> tombstones;
  private final Map<String, Task> tasks = new LinkedHashMap<>();
  private final Set<String> runs = new LinkedHashSet<>();
  private final Set<String> questions = new LinkedHashSet<>();

  private ErasurePlan(State state, ChangeTasksRequest request, Stream<Task> erased) {
    this.state = state;
    fleetName = request.getFleet();
    fleet = state.fleet(fleetName);
    family = new ErasedFamily(state, fleetName, request.getFilter());
    tombstones = erased.limit(ROWS_MAX).toList();
    tombstones.forEach(family::add);
    boolean searching = !tombstones.isEmpty() || ErasedFamily.selectsExpired(request.getFilter());
    while (searching) {
      int before = size();
      search();
      searching = size() > before && tasks.size() < ROWS_MAX;
    }
  }

  /** Also continues the fleet's interrupted erasures. */
  public static ErasurePlan next(State state, ChangeTasksRequest request) {
    return new ErasurePlan(
        state,
        request,
        state.fleet(request.getFleet()).table(FleetTable.JOBS).values().stream()
            .filter(StoredJob::hasErased)
            .map(StoredJob::getErased));
  }

  public static ErasureReport preview(
      State state, ChangeTasksRequest request, Stream<Task> selected) {
    ErasurePlan plan =
        new ErasurePlan(
            state, request, selected.map(task -> RunErasure.tombstone(task, state.wallMillis())));
    plan.tombstones.forEach(task -> plan.tasks.remove(task.getId()));
    return ErasureReport.newBuilder()
        .setRelatedTasks(plan.tasks.size())
        .setQuestions(plan.questions.size())
        .addAllKeptBy(plan.keptBy())
        .build();
  }

  private int size() {
    return tasks.size() + runs.size() + questions.size();
  }

  private void search() {
    for (Task task : fleet.table(FleetTable.TASKS).values()) {
      if (tasks.size() < ROWS_MAX && !tasks.containsKey(task.getId()) && family.has(task)) {
        Task tombstone = RunErasure.tombstone(task, state.wallMillis());
        tasks.put(task.getId(), tombstone);
        family.add(tombstone);
      }
    }
    for (Question question : fleet.table(FleetTable.QUESTIONS).values()) {
      if (questions.size() < ROWS_MAX && family.has(question) && questions.add(question.getId())) {
        family.addRun(question.getRunId());
      }
    }
    for (StoredRun run : fleet.table(FleetTable.RUNS).values()) {
      if (runs.size() < ROWS_MAX && family.has(run) && runs.add(run.getId())) {
        family.add(run);
      }
    }
  }

  /**
   * What to delete, in an order that loses no link if it is interrupted. Empty when the erasure is
   * complete.
   */
  public List<ErasedItem> items() {
    List<ErasedItem> items = new ArrayList<>();
    ErasedItem.Builder item = ErasedItem.newBuilder();
    // Parents go first, so that none reacts to the end of its child.
    tasks.values().stream()
        .sorted(
            Comparator.comparingLong(Task::getSubmittedWallMillis)
                .thenComparingLong(Task::getSubmittedPosition))
        .forEach(task -> items.add(item.setTaskId(task.getId()).build()));
    if (tasks.size() < ROWS_MAX) {
      OutcomeErasure.find(state, fleetName, family::has)
          .forEach(id -> items.add(item.setMessage(id).build()));
      questions.forEach(id -> items.add(item.setQuestionId(id).build()));
      runs.forEach(id -> items.add(item.setRunId(id).build()));
    }
    if (items.isEmpty()) {
      tombstones.forEach(
          task -> items.add(item.setTombstone(Long.toHexString(Lineages.identity(task))).build()));
    }
    return items;
  }

  /** The surviving parents that keep the outcome of an erased task. */
  public List<String> keptBy() {
    return tombstones.stream()
        .filter(
            task ->
                task.getState() == TaskState.TASK_STATE_COMPLETED
                    || task.getState() == TaskState.TASK_STATE_DEAD)
        .flatMap(task -> RunErasure.parent(fleet, task).stream())
        .filter(run -> run.getEndedOrder() == 0 && !family.has(run))
        .map(StoredRun::getSubject)
        .distinct()
        .limit(PARENTS_MAX)
        .toList();
  }
}
