package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.stream.GrantStream;
import io.caxton.server.grpc.stream.PushStream;
import io.caxton.server.grpc.stream.PushStreams;
import io.caxton.server.grpc.stream.StreamLimit;
import io.caxton.server.grpc.wait.AwaitedTasks;
import io.caxton.server.grpc.wait.TaskExecution;
import io.caxton.server.grpc.wait.WaitingClaims;
import io.caxton.server.read.PinnedLists;
import io.caxton.server.read.RecentQueues;
import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.queue.QueueReads;
import io.caxton.state.queue.TaskReads;
import io.caxton.state.table.Keyed;
import io.caxton.state.task.read.TaskExplanation;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.ClaimTasksResponse;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.CountTasksResponse;
import io.caxton.v1.CountTasksResponse.StateCount;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.ExecuteTaskResponse;
import io.caxton.v1.ExplainTaskRequest;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.GetQueueRequest;
import io.caxton.v1.GetQueueResponse;
import io.caxton.v1.GetQueueStatsRequest;
import io.caxton.v1.GetQueueStatsResponse;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadTaskResult;
import io.caxton.v1.ReadTasksRequest;
import io.caxton.v1.ReadTasksResponse;
import io.caxton.v1.StreamGrantsRequest;
import io.caxton.v1.StreamGrantsResponse;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import io.caxton.v1.TasksGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tasks and queues over gRPC. */
final class TasksService extends TasksGrpc.TasksImplBase {

  private static final int RESULTS_BYTES_MAX = 1 << 20;

  private final Writes writes;
  private final Reads reads;
  private final RecentQueues recent;
  private final TaskChanges changes;
  private final WaitingClaims claims;
  private final AwaitedTasks waiters;
  private final PushStreams streams;
  private final StreamLimit limit;

  TasksService(
      Writes writes,
      Reads reads,
      ReadCalls calls,
      RecentQueues recent,
      TaskChanges changes,
      WaitingClaims claims,
      AwaitedTasks waiters,
      PushStreams streams,
      StreamLimit limit) {
    this.writes = writes;
    this.reads = reads;
    this.recent = recent;
    this.changes = changes;
    this.claims = claims;
    this.waiters = waiters;
    this.streams = streams;
    this.limit = limit;
    calls.scan(TasksGrpc.getGetQueueStatsMethod(), this::getQueueStats);
    calls.lookUp(TasksGrpc.getGetTaskMethod(), TasksService::getTask);
    calls.lookUp(TasksGrpc.getReadTasksMethod(), TasksService::tasks);
    calls.table(TasksGrpc.getListTasksMethod(), TasksService::listTasks);
    calls.scan(TasksGrpc.getCountTasksMethod(), TasksService::countTasks);
    calls.lookUp(TasksGrpc.getGetQueueMethod(), TasksService::getQueue);
    calls.list(TasksGrpc.getListQueuesMethod(), TasksService::listQueues);
  }

  @Override
  public void submitTasks(SubmitTasksRequest request, StreamObserver<SubmitTasksResponse> call) {
    UnaryReplies.send(call, () -> claims.submit(request));
  }

  @Override
  public void claimTasks(ClaimTasksRequest request, StreamObserver<ClaimTasksResponse> call) {
    UnaryReplies.send(call, () -> claims.claim(request, UnaryReplies.cancelled(call)));
  }

  @Override
  public StreamObserver<StreamGrantsRequest> streamGrants(
      StreamObserver<StreamGrantsResponse> call) {
    PushStream<StreamGrantsResponse> push =
        new PushStream<>(
            (ServerCallStreamObserver<StreamGrantsResponse>) call, claims.lines(), streams, limit);
    push.begin();
    return new GrantStream(push, writes, claims);
  }

  @Override
  public void changeTasks(ChangeTasksRequest request, StreamObserver<ChangeTasksResponse> call) {
    changes.change(request, call);
  }

  private GetQueueStatsResponse.Builder getQueueStats(State state, GetQueueStatsRequest request) {
    Queue queue = queue(state, request.getFleet(), request.getName());
    String fleet = Fleets.nameOf(request.getFleet());
    return GetQueueStatsResponse.newBuilder()
        .setStats(
            QueueReads.stats(state, request.getFleet(), queue).toBuilder()
                .setRates(recent.rates(fleet, queue))
                .addAllLengths(recent.lengths(fleet, queue.getName())));
  }

  private static GetTaskResponse.Builder getTask(State state, GetTaskRequest request) {
    return GetTaskResponse.newBuilder()
        .setTask(task(state, request.getFleet(), request.getTaskId()));
  }

  private static ReadTasksResponse.Builder tasks(State state, ReadTasksRequest request) {
    ReadTasksResponse.Builder response = ReadTasksResponse.newBuilder();
    int bytes = 0;
    for (String id : request.getTaskIdsList()) {
      ReadTaskResult.Builder outcome = ReadTaskResult.newBuilder();
      state
          .task(request.getFleet(), id)
          .ifPresentOrElse(
              outcome::setTask,
              () -> outcome.setRefusal(RefusedException.notFound("task", id).refusal()));
      ReadTaskResult result = outcome.build();
      bytes += result.getSerializedSize();
      if (bytes > RESULTS_BYTES_MAX && response.getResultsCount() > 0) {
        break;
      }
      response.addResults(result);
    }
    return response;
  }

  @Override
  public void explainTask(ExplainTaskRequest request, StreamObserver<ExplainTaskResponse> call) {
    boolean leads = writes.leads();
    reads.answerScan(
        call,
        request,
        request.getRead(),
        (state, info) -> {
          Task task = task(state, request.getFleet(), request.getTaskId());
          OptionalInt waiting =
              leads
                  ? OptionalInt.of(claims.waitingFor(request.getFleet(), task))
                  : OptionalInt.empty();
          Predicate<Agent> elsewhere =
              agent -> streams.servesOnlyOtherQueues(request.getFleet(), agent, task.getQueue());
          Predicate<Agent> full = agent -> streams.isFull(request.getFleet(), agent);
          return TaskExplanation.of(state, request.getFleet(), task, waiting, elsewhere, full)
              .toBuilder()
              .setInfo(info)
              .build();
        });
  }

  private static Stream<Keyed<Task>> listTasks(
      State state, ListTasksRequest request, ByteString after) {
    RootFilter.check(state, request.getFleet(), request.getFilter());
    return TaskReads.scan(state, request.getFleet(), request.getFilter())
        .list(
            after,
            request.getNewestFirst(),
            Math.max(request.getPage().getSize(), PinnedLists.PAGE_SIZE_DEFAULT))
        .map(row -> row.map(Feed::strip));
  }

  private static CountTasksResponse.Builder countTasks(State state, CountTasksRequest request) {
    RootFilter.check(state, request.getFleet(), request.getFilter());
    List<StateCount> byState = TaskReads.count(state, request.getFleet(), request.getFilter());
    boolean hasDead =
        byState.stream().anyMatch(count -> count.getState() == TaskState.TASK_STATE_DEAD);
    return CountTasksResponse.newBuilder()
        .setCount(byState.stream().mapToLong(StateCount::getCount).sum())
        .addAllByState(byState)
        .setDeadLetters(
            hasDead
                ? TaskReads.countDeadLetters(state, request.getFleet(), request.getFilter())
                : 0);
  }

  private static GetQueueResponse.Builder getQueue(State state, GetQueueRequest request) {
    return GetQueueResponse.newBuilder()
        .setQueue(queue(state, request.getFleet(), request.getName()));
  }

  private static List<Queue> listQueues(State state, ListQueuesRequest request) {
    return QueueReads.list(state, request.getFleet());
  }

  @Override
  public void awaitTask(AwaitTaskRequest request, StreamObserver<AwaitTaskResponse> call) {
    UnaryReplies.send(call, () -> waiters.await(request, reads, writes::requireLeader));
  }

  @Override
  public void executeTask(ExecuteTaskRequest request, StreamObserver<ExecuteTaskResponse> call) {
    UnaryReplies.send(call, () -> execute(new TaskExecution(request)));
  }

  private CompletableFuture<ExecuteTaskResponse> execute(TaskExecution execution) {
    try {
      return claims
          .submit(execution.submission())
          .thenCompose(response -> await(execution, execution.accepted(response)));
    } catch (RefusedException e) {
      throw TaskExecution.renamed(e);
    }
  }

  /** Never fails, because an error such as NOT_LEADER would say that nothing was submitted. */
  private CompletableFuture<ExecuteTaskResponse> await(
      TaskExecution execution, ExecuteTaskResponse accepted) {
    return CompletableFuture.completedFuture(execution.waitFor(accepted.getTaskId()))
        .thenCompose(wait -> waiters.await(wait, reads, writes::requireLeader))
        .handle(
            (awaited, failure) ->
                failure == null ? TaskExecution.combine(accepted, awaited) : accepted);
  }

  private static Queue queue(State state, String fleet, String name) {
    return state.queue(fleet, name).orElseThrow(() -> RefusedException.notFound("queue", name));
  }

  private static Task task(State state, String fleet, String id) {
    return state.task(fleet, id).orElseThrow(() -> RefusedException.notFound("task", id));
  }
}
