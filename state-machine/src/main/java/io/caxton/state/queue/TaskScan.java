package io.caxton.state.queue;

import com.google.protobuf.ByteString;
import io.caxton.state.order.BlockSearch;
import io.caxton.state.order.TaskGlance;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.order.TaskTerms;
import io.caxton.state.pack.PackGroup;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.SearchQuery;
import io.caxton.state.pack.SegmentView;
import io.caxton.state.table.Keyed;
import io.caxton.state.table.MemoryBlock;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Queue;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Goes through the tasks of a fleet that match a filter. Of those that are packed it makes messages
 * only where the filter asks for more than queue and state.
 */
public final class TaskScan {
  private static final int PAGE_SIZE_MAX = 1_000;

  /** A group in a file or a block in memory, with its range of submission positions. */
  private record Source(long min, long max, Runnable read) {}

  private final long position;
  private final TableView<Task> tasks;
  private final Map<String, Queue> queues;
  private final TaskFilter filter;
  private final SearchQuery query;
  private final Lineages lineages;
  private final long wallMillisAtTickZero;
  private final List<SegmentView> segments;
  private Optional<Predicate<Task>> condition = Optional.empty();
  // None that was submitted later matches.
  private final long submittedWallMillisMax;
  private final TaskGlance glance = new TaskGlance();

  /** A task's age counts up to the state's wall time. */
  TaskScan(State state, String fleet, TaskFilter filter) {
    position = state.position();
    tasks = state.tasks(fleet);
    queues = state.queues(fleet);
    this.filter = filter;
    segments = filter.getTaskId().isEmpty() ? tasks.segments() : List.of();
    long age = filter.getAgeMinMillis();
    long until = filter.getUntilWallMillis();
    submittedWallMillisMax =
        Math.min(
            age == 0 ? Long.MAX_VALUE : state.wallMillis() - age,
            until == 0 ? Long.MAX_VALUE : until - 1);
    query =
        new SearchQuery(
            TaskTerms.of(filter),
            filter.getSinceWallMillis(),
            submittedWallMillisMax,
            filter.getEndedSinceWallMillis());
    lineages = Lineages.in(state.fleet(fleet));
    wallMillisAtTickZero = state.wallMillis() - state.tick();
  }

  /**
   * Visits the matching tasks on the heap. {@link #glance} is at an encoded one during its visit.
   */
  private void inMemory(Consumer<Task> parsed, Consumer<RowBytes> encoded) {
    if (!filter.getTaskId().isEmpty()) {
      Optional.ofNullable(tasks.get(filter.getTaskId())).filter(this::matches).ifPresent(parsed);
      return;
    }
    tasks
        .memoryBlocks()
        .forEach(block -> inBlock(block, false, submitted -> true, parsed, encoded));
  }

  private void inBlock(
      MemoryBlock<Task> block,
      boolean descending,
      LongPredicate wantedPosition,
      Consumer<Task> parsed,
      Consumer<RowBytes> encoded) {
    BitSet rows = BlockSearch.candidates(block, filter, query);
    for (int i = descending ? rows.length() - 1 : rows.nextSetBit(0);
        i >= 0;
        i = descending ? rows.previousSetBit(i - 1) : rows.nextSetBit(i + 1)) {
      if (!block.isLive(i)) {
        continue;
      }
      if (block.isParsed(i)) {
        Task task = block.value(i);
        if (wantedPosition.test(task.getSubmittedPosition()) && matches(task)) {
          parsed.accept(task);
        }
      } else {
        RowBytes row = block.bytes(i);
        if (mayMatch(row) && wantedPosition.test(glance.submittedPosition()) && restMatches(row)) {
          encoded.accept(row);
        }
      }
    }
  }

  private boolean matches(Task task) {
    return task.getSubmittedWallMillis() <= submittedWallMillisMax
        && (!filter.getDeadLettersOnly() || TaskPhase.isDeadLetter(task))
        && TaskReads.matches(task, filter)
        && TaskReads.hasAncestors(task, filter, lineages)
        && finishedWallMillis(task) >= filter.getEndedSinceWallMillis()
        && condition.map(test -> test.test(task)).orElse(true);
  }

  /** A task that ended below feature level 12 has only a tick, from which its time is estimated. */
  private long finishedWallMillis(Task task) {
    return TaskPhase.isFinished(task) && task.getFinishedWallMillis() == 0
        ? Math.max(0, wallMillisAtTickZero + task.getFinishedTick())
        : task.getFinishedWallMillis();
  }

  /** Gives all that match, in no order, but for those that cannot be among the first. */
  void into(FirstTasks first) {
    Consumer<Task> parsed = task -> first.add(ListedTask.of(task));
    Consumer<RowBytes> encoded = row -> first.add(listed(() -> row));
    if (!filter.getTaskId().isEmpty()) {
      inMemory(parsed, encoded);
      return;
    }
    List<Source> sources = new ArrayList<>();
    for (MemoryBlock<Task> block : tasks.memoryBlocks()) {
      BlockSearch index = BlockSearch.of(block);
      Runnable read = () -> inBlock(block, first.newestFirst, first::mayTake, parsed, encoded);
      sources.add(new Source(index.submittedPositionMin(), index.submittedPositionMax(), read));
    }
    for (SegmentView rows : segments) {
      for (PackGroup group : rows.section().groups()) {
        if (mayMatch(group)) {
          Runnable read = () -> into(first, rows, group);
          sources.add(new Source(group.submittedPositionMin(), group.submittedPositionMax(), read));
        }
      }
    }
    sources.sort(Comparator.comparingLong(source -> first.start(source.min(), source.max())));
    for (Source source : sources) {
      if (first.mayTake(source.min(), source.max())) {
        source.read().run();
      }
    }
  }

  private void into(FirstTasks first, SegmentView rows, PackGroup group) {
    rows.search(
        group,
        query,
        first.newestFirst,
        (number, row) -> {
          if (mayMatch(row)
              && first.mayTake(glance.submittedPosition())
              && !first.hasPassed(glance.submittedPosition())
              && restMatches(row)) {
            first.add(listed(() -> rows.section().at(number)));
          }
        },
        () -> !first.mayTake(glance.submittedPosition()));
  }

  /** The matching tasks as they are stored, in the order of submission. */
  public Stream<Keyed<Task>> list(ByteString after) {
    return list(after, false, PAGE_SIZE_MAX);
  }

  /** Reading more than {@code pageSize} tasks takes another scan. */
  public Stream<Keyed<Task>> list(ByteString after, boolean newestFirst, int pageSize) {
    return StreamSupport.stream(
        new SubmittedTasks(this, position, after, newestFirst, pageSize), false);
  }

  /** Adds a condition that no filter can express. */
  public TaskScan where(Predicate<Task> test) {
    condition = Optional.of(test);
    return this;
  }

  /** The number of matching tasks. */
  public long total() {
    return Arrays.stream(count()).sum();
  }

  private ListedTask listed(Supplier<RowBytes> row) {
    return new ListedTask(
        glance.submittedPosition(), glance.submittedIndex(), glance.order(), null, row);
  }

  private boolean restMatches(RowBytes row) {
    return glanceTells()
        || (row.key().startsWith(filter.getIdPrefix()) && matches(row.parse(Task.parser())));
  }

  private boolean glanceTells() {
    return filter.getAgentId().isEmpty()
        && filter.getIdPrefix().isEmpty()
        && query.terms().isEmpty()
        && filter.getEndedSinceWallMillis() == 0
        && filter.getTaskId().isEmpty()
        && filter.getVersion().isEmpty()
        && condition.isEmpty();
  }

  /** How many match, by the numbers of their states. */
  long[] count() {
    long[] counts = new long[TaskState.values().length];
    inMemory(task -> counts[task.getStateValue()]++, row -> counts[glance.stateNumber()]++);
    segments.forEach(rows -> count(rows, counts));
    if (queuesCountPending()) {
      counts[TaskState.TASK_STATE_PENDING_VALUE] = pendingInQueues();
    }
    return counts;
  }

  private boolean queuesCountPending() {
    return glanceTells()
        && !filter.getDeadLettersOnly()
        && submittedWallMillisMax == Long.MAX_VALUE
        && filter.getSinceWallMillis() == 0
        && (filter.getStatesCount() == 0
            || filter.getStatesList().contains(TaskState.TASK_STATE_PENDING));
  }

  /** A queue's pending count includes compensations, which have their own state. */
  private long pendingInQueues() {
    return queues.values().stream()
        .filter(queue -> queue.getPendingTasks() > 0)
        .filter(queue -> filter.getQueue().isEmpty() || filter.getQueue().equals(queue.getName()))
        .mapToLong(
            queue ->
                queue.getPendingTasks()
                    - tasks.count(TaskKeys.inQueue(TaskKeys.UNDOING, queue.getName()).build()))
        .sum();
  }

  private void count(SegmentView rows, long[] counts) {
    for (PackGroup group : rows.section().groups()) {
      if (mayMatch(group) && !isCounted(rows, group, counts)) {
        rows.search(
            group,
            query,
            false,
            (number, row) -> {
              if (mayMatch(row) && restMatches(row)) {
                counts[glance.stateNumber()]++;
              }
            },
            () -> false);
      }
    }
  }

  /** A group of one state is counted without a look at its rows, if all of them match. */
  private boolean isCounted(SegmentView rows, PackGroup group, long[] counts) {
    if (group.onlyState().isEmpty()
        || filter.getDeadLettersOnly()
        || !glanceTells()
        || group.submittedWallMillisMin() < filter.getSinceWallMillis()
        || group.submittedWallMillisMax() > submittedWallMillisMax) {
      return false;
    }
    int state = group.onlyState().getAsInt();
    if (state != TaskState.TASK_STATE_PENDING_VALUE || !queuesCountPending()) {
      counts[state] += rows.live(group);
    }
    return true;
  }

  /** Of those of the filter's queue and states; Long.MAX_VALUE if there is none. */
  long oldestSubmittedWallMillis() {
    long[] oldest = {Long.MAX_VALUE};
    inMemory(
        task -> oldest[0] = Math.min(oldest[0], task.getSubmittedWallMillis()),
        row -> oldest[0] = Math.min(oldest[0], glance.submittedWallMillis()));
    for (SegmentView rows : tasks.segments()) {
      rows.forEach(
          group -> mayMatch(group) && group.submittedWallMillisMin() < oldest[0],
          (number, row) -> {
            if (mayMatch(row)) {
              oldest[0] = Math.min(oldest[0], glance.submittedWallMillis());
            }
          },
          group -> group.submittedWallMillisMin() >= oldest[0]);
    }
    return oldest[0];
  }

  private boolean mayMatch(PackGroup group) {
    return group.search().mayMatch(query)
        && (!filter.getDeadLettersOnly() || group.mayHaveState(TaskState.TASK_STATE_DEAD_VALUE))
        && (filter.getQueue().isEmpty() || filter.getQueue().equals(group.queue()))
        && (filter.getStatesCount() == 0
            || filter.getStatesValueList().stream().anyMatch(group::mayHaveState));
  }

  private boolean mayMatch(RowBytes row) {
    glance.at(row.array(), row.from(), row.length());
    return glance.submittedWallMillis() <= submittedWallMillisMax
        && glance.submittedWallMillis() >= filter.getSinceWallMillis()
        && (!filter.getDeadLettersOnly() || glance.isDeadLetter())
        && (filter.getQueue().isEmpty() || filter.getQueue().equals(glance.queue()))
        && (filter.getStatesCount() == 0
            || filter.getStatesValueList().contains(glance.stateNumber()));
  }
}
