package io.caxton.state.task.read;

import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.RowKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskDeadline;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.Budget;
import io.caxton.v1.Queue;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The invariant of tasks, looked at in a view: every unfinished one has a live lease, a timer, or
 * is ready in a queue that gives tasks; only a held compensation waits for a person. Waiting tasks
 * are found through indexes, so the cost does not grow with their number.
 */
public final class StuckTasks {
  /** So long after its time a timer counts as forgotten: no sweep takes that long. */
  static final long OVERDUE_MILLIS = 60_000;

  private static final int EXAMPLES_MAX = 10;

  /** The most rows that are read from one index of a fleet. Counts stop there. */
  private static final int READ_MAX = 10_000;

  /** In a larger fleet, only the sum of all queues' counts is verified. */
  private static final int RECOUNTED_MAX = 100_000;

  /** Every unfinished task that is not held is in exactly one of these indexes. */
  private static final List<Character> UNFINISHED =
      List.of(
          TaskKeys.PLAIN,
          TaskKeys.SPECIAL,
          TaskKeys.FAIR,
          TaskKeys.BLOCKED,
          TaskKeys.DELAYED,
          TaskKeys.GRANTED);

  /** Why nothing will move a task on. */
  public enum Cause {
    /** It runs and has no lease. */
    NO_LEASE,
    /** It runs at an agent that is not there, in another epoch, or without a lease. */
    NO_OWNER,
    /** The tick has long passed its lease or delay, or the wall its deadline. */
    OVERDUE,
    /** Its queue is not known. */
    NO_QUEUE,
    /**
     * It is ready in a queue that is paused: somebody has to resume it. No fault of the cluster.
     */
    QUEUE_PAUSED,
    /** A compensation that is held: somebody has to resolve it. No fault of the cluster. */
    HELD,
    /**
     * Its charge can never fit its budget, or the budget does not exist. No fault of the cluster.
     */
    NEVER_FITS_BUDGET,
    /** Its run waits for space within its fleet's quota. No fault of the cluster. */
    STORAGE_QUOTA,
    /** It, or the restored cluster, is paused until an operator resumes it. */
    PAUSED,
    /** It is pinned to a version that has no running worker. */
    VERSION_WITHOUT_WORKER,
    /** The queue counts more or fewer unfinished tasks than there are. */
    MISCOUNTED;

    boolean isFault() {
      return this != QUEUE_PAUSED
          && this != HELD
          && this != PAUSED
          && this != VERSION_WITHOUT_WORKER
          && this != NEVER_FITS_BUDGET
          && this != STORAGE_QUOTA;
    }

    /** As in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One task that is stuck; for MISCOUNTED the name of a queue, or "*" for all, instead of a task's
   * id.
   */
  public record Stuck(String fleet, String id, Cause cause) {}

  /** What was found; some of those that are a fault as examples. */
  public record Report(long unfinished, Map<Cause, Long> counts, List<Stuck> examples) {
    public long count(Cause cause) {
      return counts.getOrDefault(cause, 0L);
    }

    /** Something is wrong with the state machine itself. */
    public boolean isFault() {
      return counts.keySet().stream().anyMatch(Cause::isFault);
    }
  }

  private record KeyRange(byte[] from, byte[] to) {}

  private final State state;
  private final Map<Cause, Long> counts = new EnumMap<>(Cause.class);
  private final List<Stuck> examples = new ArrayList<>();
  private long unfinished;
  private String fleet = "";
  private Map<String, Agent> agents = Map.of();
  private Map<String, Queue> queues = Map.of();
  private final Set<String> reported = new HashSet<>();

  private StuckTasks(State state) {
    this.state = state;
  }

  public static Report of(State state) {
    StuckTasks look = new StuckTasks(state);
    state.fleets().forEach(look::fleet);
    return new Report(look.unfinished, Map.copyOf(look.counts), List.copyOf(look.examples));
  }

  private void fleet(String name) {
    fleet = name;
    agents = state.agents(name);
    queues = state.queues(name);
    reported.clear();
    TableView<Task> tasks = state.tasks(name);
    for (Queue queue : queues.values()) {
      unfinished += queue.getPendingTasks() + queue.getRunningTasks();
      add(Cause.HELD, queue.getHeldTasks());
      add(
          Cause.PAUSED,
          queue.getPausedTasks()
              + (state.header().getRestore().getPaused() ? queue.getReadyTasks() : 0));
      queue.getVersionsList().stream()
          .filter(version -> version.getWorkers() == 0)
          .forEach(version -> add(Cause.VERSION_WITHOUT_WORKER, version.getUnfinishedRuns()));
      add(
          Cause.QUEUE_PAUSED,
          queue.getPaused() ? queue.getReadyTasks() + queue.getBlockedTasks() : 0);
      if (queue.getRunningTasks() > 0) {
        tasks
            .scan(TaskKeys.inQueue(TaskKeys.GRANTED, queue.getName()).build())
            .forEach(this::granted);
      }
    }
    TaskDeadline.ALL.forEach(kind -> overdue(tasks, kind));
    unfitCharges(tasks);
    suspendedRuns(tasks);
    recount(tasks);
  }

  private void suspendedRuns(TableView<Task> tasks) {
    TableView<StoredWait> waits = state.fleet(fleet).table(FleetTable.WAITS);
    Stream.concat(
            overdueRows(waits, RowKeys.DUE, state.wallMillis()).map(StoredWait::getSubject),
            overdueRows(state.fleet(fleet).table(FleetTable.RUNS), RowKeys.DUE, state.wallMillis())
                .filter(run -> run.getAwaitedCount() > 0)
                .map(StoredRun::getSubject))
        .map(tasks::get)
        .filter(task -> task != null && !TaskPhase.isGranted(task))
        .forEach(task -> waiting(task, Cause.OVERDUE));
    // The reason quotes the cluster's own error. Workers can relieve the other quotas.
    waits
        .scan(RowKeys.ownerStartsWith(WaitKeys.RETRY).build())
        .limit(READ_MAX)
        .filter(wait -> wait.getWhat().contains("stored_bytes quota"))
        .map(wait -> tasks.get(wait.getSubject()))
        .filter(Objects::nonNull)
        .forEach(task -> waiting(task, Cause.STORAGE_QUOTA));
  }

  private static <V extends Message> Stream<V> overdueRows(TableView<V> rows, char tag, long now) {
    byte[] index = IndexKey.of(tag).partition().build();
    return rows.scan(index, index, IndexKey.timer(tag, Math.max(0, now - OVERDUE_MILLIS), 0), false)
        .limit(READ_MAX);
  }

  private void overdue(TableView<Task> tasks, TaskDeadline kind) {
    long now = kind.isWallClock() ? state.wallMillis() : state.tick();
    overdueRows(tasks, kind.tag(), now).forEach(task -> waiting(task, Cause.OVERDUE));
  }

  /**
   * Skips the amounts that fit each budget. The remaining charges are too large or have no budget.
   */
  private void unfitCharges(TableView<Task> tasks) {
    byte[] index = IndexKey.of(TaskKeys.CHARGED).partition().build();
    if (tasks.keys(index, index, IndexKey.after(index), false).findFirst().isEmpty()) {
      return;
    }
    FleetView view = state.fleet(fleet);
    List<KeyRange> gaps = new ArrayList<>();
    byte[] from = index;
    Map<String, Budget> budgets = new TreeMap<>();
    view.table(FleetTable.BUDGETS)
        .scan(RowKeys.byId().build())
        .forEach(budget -> budgets.put(budget.getKey() + ' ' + budget.getUnit(), budget));
    for (var budget : budgets.entrySet()) {
      gaps.add(new KeyRange(from, TaskKeys.charged(budget.getKey(), 0).build()));
      long tooLarge = Math.max(-1, UnfitCharge.availableAtBest(budget.getValue())) + 1;
      from = TaskKeys.charged(budget.getKey(), tooLarge).build();
    }
    gaps.add(new KeyRange(from, IndexKey.after(index)));
    gaps.stream()
        .flatMap(gap -> tasks.scan(index, gap.from(), gap.to(), false))
        .limit(READ_MAX)
        .filter(task -> UnfitCharge.of(view, task).isPresent())
        .forEach(task -> waiting(task, Cause.NEVER_FITS_BUDGET));
  }

  private void recount(TableView<Task> tasks) {
    long total = 0;
    boolean miscounted = false;
    for (Queue queue : queues.values()) {
      long counted = queue.getPendingTasks() + queue.getRunningTasks();
      total += counted + queue.getRetainedTasks() + queue.getDeadTasks();
      if (tasks.size() <= RECOUNTED_MAX
          && counted != queue.getHeldTasks() + indexed(tasks, queue)) {
        stuck(queue.getName(), Cause.MISCOUNTED);
        miscounted = true;
      }
    }
    if (total != tasks.size() && !miscounted) {
      stuck("*", Cause.MISCOUNTED);
    }
    if (total != tasks.size() || miscounted) {
      tasks.values().stream()
          .limit(RECOUNTED_MAX)
          .filter(task -> !TaskPhase.isFinished(task) && !queues.containsKey(task.getQueue()))
          .forEach(task -> stuck(task.getId(), Cause.NO_QUEUE));
    }
  }

  private static long indexed(TableView<Task> tasks, Queue queue) {
    return UNFINISHED.stream()
        .mapToLong(tag -> tasks.count(TaskKeys.inQueue(tag, queue.getName()).build()))
        .sum();
  }

  /** A task counts for one cause only. */
  private void waiting(Task task, Cause cause) {
    if (reported.add(task.getId())) {
      stuck(task.getId(), cause);
      if (TaskPhase.isReady(task) && isPaused(task.getQueue())) {
        add(Cause.QUEUE_PAUSED, -1);
      }
    }
  }

  private boolean isPaused(String queue) {
    return queues.containsKey(queue) && queues.get(queue).getPaused();
  }

  private void granted(Task task) {
    Agent owner = agents.get(task.getAgentId());
    if (task.getLeaseUntilTick() == 0) {
      stuck(task.getId(), Cause.NO_LEASE);
    } else if (owner == null
        || owner.getEpoch() != task.getAgentEpoch()
        || owner.getLeaseUntilTick() == 0) {
      stuck(task.getId(), Cause.NO_OWNER);
    } else if (isPast(task.getLeaseUntilTick(), state.tick())) {
      stuck(task.getId(), Cause.OVERDUE);
    }
  }

  private static boolean isPast(long due, long now) {
    return due != 0 && now - due > OVERDUE_MILLIS;
  }

  private void add(Cause cause, long tasks) {
    counts.merge(cause, tasks, Long::sum);
    counts.remove(cause, 0L);
  }

  private void stuck(String id, Cause cause) {
    add(cause, 1);
    if (cause.isFault() && examples.size() < EXAMPLES_MAX) {
      examples.add(new Stuck(fleet, id, cause));
    }
  }
}
