package io.caxton.state.run;

import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.document.DocumentReads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.hash.Hash64;
import io.caxton.state.queue.Lineages;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.ErasureReport;
import io.caxton.v1.Question;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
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
  private final ChangeTasksRequest request;
  private final Runnable eachRow;
  private final String fleetName;
  private final FleetView fleet;
  private final ErasedFamily family;
  private final List<Task> tombstones;
  private final Map<String, Task> tasks = new LinkedHashMap<>();
  private final Set<String> runs = new LinkedHashSet<>();
  private final Set<String> questions = new LinkedHashSet<>();

  private ErasurePlan(
      State state, ChangeTasksRequest request, Stream<Task> erased, Runnable eachRow) {
    this.request = request;
    this.eachRow = eachRow;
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
        tombstones(state.fleet(request.getFleet())).map(StoredJob::getErased),
        () -> {});
  }

  private static Stream<StoredJob> tombstones(FleetView fleet) {
    return fleet.table(FleetTable.JOBS).values().stream().filter(StoredJob::hasErased);
  }

  /**
   * Recognizes a repeated erasure after its tasks are gone. Relative times differ in each repeat,
   * so times do not count.
   */
  public static long id(TaskFilter filter) {
    TaskFilter.Builder timeless = filter.toBuilder().clearLabels().clearRootLabels();
    filter.getAllFields().keySet().stream()
        .filter(field -> field.getName().endsWith("_wall_millis"))
        .forEach(timeless::clearField);
    return Hash64.of(timeless.build().toByteArray())
        + Stream.concat(filter.getLabelsList().stream(), filter.getRootLabelsList().stream())
            .mapToLong(label -> Hash64.of(label.toByteArray()))
            .sum();
  }

  /** The ids of this erasure and of the others whose work it shares. */
  public List<Long> erasures() {
    return Stream.concat(
            Stream.of(id(request.getFilter())),
            tombstones(fleet).flatMap(job -> job.getErasuresList().stream()))
        .distinct()
        .limit(OutcomeErasure.ERASURES_MAX)
        .toList();
  }

  /** {@code eachRow} can stop the search by throwing. */
  public static ErasureReport preview(
      State state, ChangeTasksRequest request, Supplier<Stream<Task>> selected, Runnable eachRow) {
    ErasurePlan plan =
        new ErasurePlan(
            state,
            request,
            selected.get().map(task -> RunErasure.tombstone(task, state.wallMillis())),
            eachRow);
    int documents = plan.countDocuments();
    boolean truncated =
        List.of(
                plan.tombstones.size(),
                plan.tasks.size(),
                plan.runs.size(),
                plan.questions.size(),
                documents)
            .contains(ROWS_MAX);
    selected
        .get()
        .takeWhile(task -> !plan.tasks.isEmpty())
        .forEach(
            task -> {
              eachRow.run();
              plan.tasks.remove(task.getId());
            });
    return ErasureReport.newBuilder()
        .setTruncated(truncated)
        .setRelatedTasks(plan.tasks.size())
        .setQuestions(plan.questions.size())
        .setDocuments(documents)
        .addAllKeptBy(plan.keptBy())
        .build();
  }

  private int countDocuments() {
    return (int)
        runs.stream()
            .flatMap(id -> fleet.row(FleetTable.RUNS, id).getOwnedPrefixesList().stream())
            .peek(prefix -> eachRow.run())
            .flatMap(prefix -> DocumentReads.keys(state, fleetName, prefix))
            .distinct()
            .limit(ROWS_MAX)
            .count();
  }

  private int size() {
    return tasks.size() + runs.size() + questions.size();
  }

  private void search() {
    for (Task task : fleet.table(FleetTable.TASKS).values()) {
      eachRow.run();
      if (tasks.size() < ROWS_MAX && !tasks.containsKey(task.getId()) && family.has(task)) {
        Task tombstone = RunErasure.tombstone(task, state.wallMillis());
        tasks.put(task.getId(), tombstone);
        family.add(tombstone);
      }
    }
    for (Question question : fleet.table(FleetTable.QUESTIONS).values()) {
      eachRow.run();
      if (questions.size() < ROWS_MAX && family.has(question) && questions.add(question.getId())) {
        family.addRun(question.getRunId());
      }
    }
    for (StoredRun run : fleet.table(FleetTable.RUNS).values()) {
      eachRow.run();
      boolean begun = run.getErased() && !request.getPreview();
      if (runs.size() < ROWS_MAX && (begun || family.has(run)) && runs.add(run.getId())) {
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
      items.addAll(
          OutcomeErasure.find(state, fleetName, erasures(), family::has, family::isQuotedIn));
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
