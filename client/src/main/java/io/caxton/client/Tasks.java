package io.caxton.client;

import io.caxton.client.batch.Batcher;
import io.caxton.client.batch.BulkChange;
import io.caxton.client.batch.SubmitAll;
import io.caxton.client.batch.TaskBatches;
import io.caxton.client.batch.TaskGets;
import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.store.References;
import io.caxton.client.trace.Traced;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.CountTasksResponse;
import io.caxton.v1.ExplainTaskRequest;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.NewTask;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.Submitted;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import io.caxton.v1.TasksGrpc;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The tasks of one fleet. */
public final class Tasks {
  /** The server waits at most so long for a task; longer waits ask again. */
  private static final long WAIT_MAX_MILLIS = 60_000;

  private final Calls calls;
  private final String fleet;
  private final Batcher<NewTask, ?, ?, Submitted> submits;
  private final Batcher<String, ?, ?, TaskState> cancels;
  private final TaskGets gets;

  Tasks(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
    submits = new Batcher<>(calls, TaskBatches.submit(fleet));
    cancels = new Batcher<>(calls, TaskBatches.cancel(fleet));
    gets = new TaskGets(calls, fleet);
  }

  /**
   * Stores a task. The result names its id and whether it was created: false if the same task was
   * there already. Gathered with other callers' submits.
   */
  public CompletableFuture<Submitted> submit(NewTask task) {
    return submits.offer(calls.references().slim(Traced.task(task)));
  }

  /**
   * Stores tasks in this order; one result each. Not atomic: look at each result. Up to 1 000 tasks
   * of together 2 MiB are one call with one position, and a malformed task refuses them all. A
   * longer list is split into such calls, one after the other, each with the call time-out; applied
   * is that of the last. If one of them fails, those after it are not sent; once an earlier one was
   * answered, the failure is an OutcomeUnknown whose detail "answered" says for how many tasks.
   * With ids of the caller's choice the same list may simply be submitted again.
   */
  public CompletableFuture<SubmitTasksResponse> submitAll(List<NewTask> tasks) {
    return new SubmitAll(calls, fleet, calls.references().slimAll(Traced.tasks(tasks))).run();
  }

  /** Gives the CaxtonException of a refused item of {@link #submitAll}; empty if it was stored. */
  public static Optional<CaxtonException> refusal(SubmitResult result) {
    return result.hasRefusal()
        ? Optional.of(CaxtonException.of(CallFailure.of(result.getRefusal())))
        : Optional.empty();
  }

  /** Cancels a pending or running task, whoever owns it; gives the state it is in then. */
  public CompletableFuture<TaskState> cancel(String taskId) {
    return cancels.offer(taskId);
  }

  /**
   * Cancels, purges, redrives or reprioritises all tasks that meet the request's filter, in calls
   * of 1 000, between which others go on. If it fails half-way, or the returned future is
   * cancelled, what is done stays done: begin it again, and it goes on with the rest. Sets fleet
   * and page.
   *
   * @param progress told after each call
   */
  public CompletableFuture<BulkResult> changeAll(
      ChangeTasksRequest request, Consumer<BulkResult> progress) {
    return new BulkChange<>(
            calls,
            request.toBuilder().setFleet(fleet).build(),
            BulkResult.NOTHING,
            BulkResult::plus,
            progress)
        .run();
  }

  /** One page of such a change; with {@code preview} it shows what would be changed. */
  public CompletableFuture<ChangeTasksResponse> change(ChangeTasksRequest request) {
    return calls.ask(
        calls.leader(),
        TasksGrpc.getChangeTasksMethod(),
        request.toBuilder().setFleet(fleet).build(),
        0);
  }

  /**
   * Permanently deletes the matching runs in any state, with their descendants and forks. No
   * cleanup runs.
   */
  public CompletableFuture<ErasedRuns> erase(TaskFilter filter) {
    return erase(filter, progress -> {});
  }

  public CompletableFuture<ErasedRuns> erase(TaskFilter filter, Consumer<ErasedRuns> progress) {
    ChangeTasksRequest request =
        ChangeTasksRequest.newBuilder()
            .setFleet(fleet)
            .setFilter(filter)
            .setChange(TaskChange.TASK_CHANGE_ERASE)
            .build();
    return new BulkChange<>(calls, request, ErasedRuns.NOTHING, ErasedRuns::plus, progress).run();
  }

  /** What an agent does with the tasks granted to it. Keep the object: it gathers its calls. */
  public GrantedTasks of(AgentEpoch agent) {
    return new GrantedTasks(calls, fleet, agent);
  }

  /** The task with its payload and result. */
  public CompletableFuture<Task> get(String taskId) {
    return get(taskId, ReadOptions.getDefaultInstance())
        .thenCompose(response -> loaded(response.getTask()));
  }

  private CompletableFuture<Task> loaded(Task task) {
    References references = calls.references();
    if (references.codec().isPresent()) {
      calls.envelopes().require(task.getPayload());
      calls.envelopes().require(task.getResult());
    }
    if (references.aboveBytes().isEmpty()) {
      return CompletableFuture.completedFuture(task);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return task.toBuilder()
                .setPayload(references.load(task.getPayload()))
                .setResult(references.load(task.getResult()))
                .build();
          } catch (UncheckedIOException e) {
            throw calls.exception(CallFailure.of(CallFailure.Cause.PROTOCOL, true, e.getMessage()));
          }
        },
        calls.virtual());
  }

  /**
   * The task with its payload and result. Fails with NOT_FOUND if there is none of this id, or not
   * any more: one that has ended is forgotten after its queue's retention. Linearizable reads are
   * gathered with other callers'.
   */
  public CompletableFuture<GetTaskResponse> get(String taskId, ReadOptions read) {
    return gets.get(taskId, read);
  }

  /** Why the task is where it is, who could take it, and when something happens next. */
  public CompletableFuture<ExplainTaskResponse> explain(String taskId, ReadOptions read) {
    return calls.read(
        TasksGrpc.getExplainTaskMethod(),
        ExplainTaskRequest.newBuilder().setFleet(fleet).setTaskId(taskId).setRead(read).build(),
        read);
  }

  /** One page; the fleet in the request is set by this call. */
  public CompletableFuture<ListTasksResponse> list(ListTasksRequest request) {
    return calls.read(
        TasksGrpc.getListTasksMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }

  /** How many tasks meet the conditions; 0 for a queue that there is not. */
  public CompletableFuture<CountTasksResponse> count(TaskFilter filter, ReadOptions read) {
    return calls.read(
        TasksGrpc.getCountTasksMethod(),
        CountTasksRequest.newBuilder().setFleet(fleet).setFilter(filter).setRead(read).build(),
        read);
  }

  /**
   * The task with its result when it has ended, or as it is when the time is over: its state says
   * which.
   */
  public CompletableFuture<Task> await(String taskId, Duration atMost) {
    return awaitUntil(taskId, System.nanoTime() + atMost.toNanos());
  }

  private CompletableFuture<Task> awaitUntil(String taskId, long untilNanos) {
    long leftMillis = Math.max(1, (untilNanos - System.nanoTime()) / 1_000_000);
    int waitMillis = (int) Math.min(leftMillis, WAIT_MAX_MILLIS);
    AwaitTaskRequest request =
        AwaitTaskRequest.newBuilder()
            .setFleet(fleet)
            .setTaskId(taskId)
            .setWaitMillis(waitMillis)
            .build();
    return calls
        .ask(calls.leader(), TasksGrpc.getAwaitTaskMethod(), request, waitMillis * 1_000_000L)
        .thenCompose(
            response ->
                ended(response.getTask()) || System.nanoTime() - untilNanos >= 0
                    ? loaded(response.getTask())
                    : awaitUntil(taskId, untilNanos));
  }

  /** True for a task that will not run again unless somebody redrives it. */
  public static boolean ended(Task task) {
    return switch (task.getState()) {
      case TASK_STATE_COMPLETED, TASK_STATE_FAILED, TASK_STATE_CANCELLED, TASK_STATE_DEAD -> true;
      default -> false;
    };
  }
}
