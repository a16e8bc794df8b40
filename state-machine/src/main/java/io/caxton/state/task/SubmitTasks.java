package io.caxton.state.task;

import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.OutcomeMail;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.queue.BareTask;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.Lineages;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskMaker;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Allowance;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.Submitted;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** Puts new tasks into their queues. */
public final class SubmitTasks {
  private static final SubmitResult CREATED =
      SubmitResult.newBuilder().setSubmitted(Submitted.newBuilder().setCreated(true)).build();
  private static final SubmitResult EXISTED =
      SubmitResult.newBuilder().setSubmitted(Submitted.newBuilder()).build();

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;
  private final ContentHash contentHash;

  public SubmitTasks(Replica replica, QueueStore queues, TaskStore tasks) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
    this.contentHash = new ContentHash(replica.progress());
  }

  public Reply apply(SubmitTasksRequest request) {
    return submitWhile(request, replica.work()::admits, task -> 0);
  }

  /** For a command that cannot be split, and that limits the size of its tasks itself. */
  public Reply applyWhole(SubmitTasksRequest request, ToLongFunction<NewTask> origin) {
    return submitWhile(request, index -> true, origin);
  }

  private Reply submitWhile(
      SubmitTasksRequest request, IntPredicate admitted, ToLongFunction<NewTask> origin) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    if (fleet == null) {
      Optional<Refusal> refusal = replica.checkFleets();
      if (refusal.isPresent()) {
        return Refusals.reply(refusal.get());
      }
      fleet = replica.fleets().add(request.getFleet());
    }
    SubmitTasksResponse.Builder response =
        SubmitTasksResponse.newBuilder().setApplied(replica.applied());
    Allowance allowance = new Allowance(replica, fleet);
    QueueState queue = null;
    for (int i = 0; i < request.getTasksCount() && admitted.test(i); i++) {
      NewTask task = request.getTasks(i);
      Task existing = task.getId().isEmpty() ? null : tasks.read(fleet, task.getId());
      if (existing != null) {
        response.addResults(again(existing, task));
        continue;
      }
      Optional<Refusal> rejected = checkAgents(fleet, task).or(() -> allowance.check(task));
      if (rejected.isPresent()) {
        response.addResults(refused(rejected.get()));
        continue;
      }
      // Only now: what is refused begins no queue.
      String name = QueueDefaults.nameOf(task.getQueue());
      if (queue == null || !queue.name().equals(name)) {
        queue = FleetQueues.of(fleet).get(name);
      }
      if (queue == null) {
        Optional<Refusal> refusal = queues.check(fleet);
        if (refusal.isPresent()) {
          response.addResults(refused(refusal.get()));
          continue;
        }
        queue = queues.begin(fleet, name);
      }
      SubmitResult result =
          submit(queue, task, i, replica.progress().hasSafeguards() ? origin.applyAsLong(task) : 0);
      if (!result.hasRefusal()) {
        allowance.add(task);
      }
      response.addResults(result);
    }
    return Reply.newBuilder().setSubmitTasks(response.build()).build();
  }

  /**
   * Whether one could be submitted now, after {@code taken}: what earlier ones of the same commit
   * will have taken, to which this one is added. Empty if it is new or there already.
   */
  public Optional<Refusal> check(Fleet fleet, NewTask task, PlannedSubmits taken) {
    Task existing = task.getId().isEmpty() ? null : tasks.read(fleet, task.getId());
    if (existing != null) {
      taken.existing(task.getId());
      SubmitResult result = again(existing, task);
      return result.hasRefusal() ? Optional.of(result.getRefusal()) : Optional.empty();
    }
    if (!task.getId().isEmpty() && taken.contains(task.getId())) {
      return taken.isSame(task.getId(), contentHash.of(task))
          ? Optional.empty()
          : Optional.of(alreadyExists(task.getId(), TaskState.TASK_STATE_PENDING));
    }
    Optional<Refusal> nobody = checkAgents(fleet, task);
    if (nobody.isPresent()) {
      return nobody;
    }
    String name = QueueDefaults.nameOf(task.getQueue());
    QueueState queue = FleetQueues.of(fleet).get(name);
    Optional<Refusal> refusal = checkQueue(fleet, name, taken);
    if (refusal.isEmpty() && !task.getCompensation().getQueue().isEmpty()) {
      refusal = checkQueue(fleet, task.getCompensation().getQueue(), taken);
    }
    if (refusal.isPresent()) {
      return refusal;
    }
    if (queue != null && queue.policy().isDraining()) {
      return Optional.of(draining(queue));
    }
    int tasksMax = queue == null ? QueueDefaults.TASKS_MAX : queue.policy().tasksMax();
    long unfinished = queue == null ? 0 : queue.unfinishedTasks();
    if (unfinished + taken.places(name) >= tasksMax) {
      return Optional.of(full(tasksMax));
    }
    taken.add(name, task.getId(), task.getId().isEmpty() ? 0 : contentHash.of(task));
    return Optional.empty();
  }

  private Optional<Refusal> checkQueue(Fleet fleet, String name, PlannedSubmits taken) {
    if (FleetQueues.of(fleet).contains(name) || taken.begins(name)) {
      return Optional.empty();
    }
    Optional<Refusal> refusal = queues.check(fleet, taken.newQueues());
    if (refusal.isEmpty()) {
      taken.begin(name);
    }
    return refusal;
  }

  /** One that was checked; {@code index} is its place in the call. */
  public Submitted submit(Fleet fleet, NewTask task, int index, PlannedSubmits taken) {
    if (!task.getId().isEmpty()
        && (taken.wasThere(task.getId()) || fleet.tasks().contains(task.getId()))) {
      return EXISTED.getSubmitted();
    }
    String name = QueueDefaults.nameOf(task.getQueue());
    QueueState queue = FleetQueues.of(fleet).get(name);
    // Whatever the bound: a completion of the same commit may have gone on with a saga.
    return insert(queue == null ? queues.begin(fleet, name) : queue, task, index, 0).getSubmitted();
  }

  /** Submits a checked task whose id is free. {@code link} adds its group, parent or run. */
  public void submitLinked(Fleet fleet, NewTask task, int index, UnaryOperator<Task.Builder> link) {
    String name = QueueDefaults.nameOf(task.getQueue());
    QueueState known = FleetQueues.of(fleet).get(name);
    QueueState queue = known == null ? queues.begin(fleet, name) : known;
    Task.Builder row = link.apply(toTask(queue, task, task.getId(), 0, index));
    if (replica.progress().hasSafeguards()) {
      Lineages.in(fleet).of(row).ifPresent(row::setLineage);
    }
    if (row.hasLineage()) {
      inheritCaps(fleet.tasks().get(row.getLineage().getParentTaskId()), row);
    }
    tasks.insert(queue, row.build());
    if (isWithoutUndoQueue(fleet, task)) {
      queues.begin(fleet, task.getCompensation().getQueue());
    }
  }

  private static void inheritCaps(Task parent, Task.Builder child) {
    for (int i = 0; i < parent.getCapsCount(); i++) {
      child.addCaps(i, parent.getCaps(i).toBuilder().clearAmount());
    }
  }

  private SubmitResult again(Task existing, NewTask task) {
    return contentHash.matches(existing, task)
        ? EXISTED
        : refused(alreadyExists(existing.getId(), existing.getState()));
  }

  private SubmitResult submit(QueueState queue, NewTask task, int index, long origin) {
    Optional<Refusal> refusal = checkRoom(queue);
    if (refusal.isEmpty() && isWithoutUndoQueue(queue.fleet(), task)) {
      refusal = queues.check(queue.fleet());
    }
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    return insert(queue, task, index, origin);
  }

  private static Optional<Refusal> checkAgents(Fleet fleet, NewTask task) {
    return isWithoutProvider(fleet, task)
        ? Optional.of(Refusals.noProvider(task.getCapability()))
        : OutcomeMail.check(fleet, task.getOutcomeTo());
  }

  private static boolean isWithoutProvider(Fleet fleet, NewTask task) {
    return task.getNeedsProvider()
        && !task.getCapability().isEmpty()
        && !FleetMail.of(fleet).providers().provide(task.getCapability());
  }

  private static boolean isWithoutUndoQueue(Fleet fleet, NewTask task) {
    return task.hasCompensation()
        && !task.getCompensation().getQueue().isEmpty()
        && !FleetQueues.of(fleet).contains(task.getCompensation().getQueue());
  }

  private SubmitResult insert(QueueState queue, NewTask task, int index, long origin) {
    boolean ownId = !task.getId().isEmpty();
    long hash = ownId ? contentHash.of(task) : 0;
    String id = ownId ? task.getId() : "t-" + replica.progress().position() + "-" + index;
    while (!insert(queue, task, id, hash, index, origin)) {
      id += "x"; // A caller took the very id that was this one's turn.
    }
    if (isWithoutUndoQueue(queue.fleet(), task)) {
      // With the task: later nothing may refuse its compensation. Not before it: an empty queue may
      // have to make room.
      queues.begin(queue.fleet(), task.getCompensation().getQueue());
    }
    return ownId
        ? CREATED
        : SubmitResult.newBuilder()
            .setSubmitted(Submitted.newBuilder().setTaskId(id).setCreated(true).build())
            .build();
  }

  private boolean insert(
      QueueState queue, NewTask task, String id, long hash, int index, long origin) {
    boolean bare =
        tasks.isFarBack(queue)
            && BareTask.is(task)
            && origin == 0
            && queue.versions().functions().isEmpty();
    return bare
        ? tasks.insert(queue, new BareTask(replica.progress(), queue.name(), task, id, hash, index))
        : tasks.insert(
            queue, toTask(queue, task, id, hash, index).setOriginWallMillis(origin).build());
  }

  private Task.Builder toTask(QueueState queue, NewTask task, String id, long hash, int index) {
    return TaskMaker.of(replica.progress(), queue.name(), task)
        .setId(id)
        .setSubmittedIndex(index)
        .setContentHash(hash);
  }

  /** Empty if the queue takes one task more. */
  public static Optional<Refusal> checkRoom(QueueState queue) {
    if (queue.policy().isDraining()) {
      return Optional.of(draining(queue));
    }
    int tasksMax = queue.policy().tasksMax();
    return queue.unfinishedTasks() >= tasksMax ? Optional.of(full(tasksMax)) : Optional.empty();
  }

  private static Refusal draining(QueueState queue) {
    return Refusals.of(
        ErrorReason.QUEUE_DRAINING,
        "queue \"" + queue.name() + "\" takes no new tasks",
        "queue",
        queue.name());
  }

  private static Refusal full(int tasksMax) {
    return Refusals.limit("unfinished tasks of a queue", tasksMax);
  }

  private static Refusal alreadyExists(String taskId, TaskState state) {
    return Refusals.of(
        ErrorReason.ALREADY_EXISTS,
        "task \"" + taskId + "\" exists with other content",
        "state",
        state.name());
  }

  private static SubmitResult refused(Refusal refusal) {
    return SubmitResult.newBuilder().setRefusal(refusal).build();
  }
}
