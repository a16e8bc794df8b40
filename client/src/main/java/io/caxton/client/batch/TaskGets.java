package io.caxton.client.batch;

import io.caxton.client.call.Answer;
import io.caxton.client.call.Calls;
import io.caxton.client.call.FutureAnswer;
import io.caxton.client.call.Request;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.node.ClientConfig;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadTaskResult;
import io.caxton.v1.ReadTasksRequest;
import io.caxton.v1.ReadTasksResponse;
import io.caxton.v1.TasksGrpc;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Linearizable reads of single tasks. A few calls are under way at once; reads that come meanwhile
 * leave together when one is answered. None joins a call that left before it came, so each is as
 * current as alone. What a shared call does not answer is asked for alone. Thread-safe.
 */
public final class TaskGets {
  /** For so long a server that knows no shared call is not asked again. */
  private static final long ALONE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Get(String taskId, long deadlineNanos, FutureAnswer<GetTaskResponse> answer) {}

  private final Calls calls;
  private final String fleet;
  private volatile long aloneUntilNanos;

  // Guarded by this.
  private final Deque<Get> waiting = new ArrayDeque<>();
  private int underWay;

  public TaskGets(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
    aloneUntilNanos = calls.timer().nanoTime();
  }

  public CompletableFuture<GetTaskResponse> get(String taskId, ReadOptions read) {
    if (!mayShare(taskId, read)) {
      return calls.read(TasksGrpc.getGetTaskMethod(), request(taskId, read), read);
    }
    Get get = new Get(taskId, calls.deadlineNanos(0), new FutureAnswer<>(calls));
    synchronized (this) {
      if (underWay >= calls.config().callsInFlight()) {
        waiting.addLast(get);
        return get.answer;
      }
      underWay++;
    }
    send(List.of(get));
    return get.answer;
  }

  /** Not for a caller that is a gRPC call with a deadline: its read ends with it. */
  private boolean mayShare(String taskId, ReadOptions read) {
    return calls.config().gather()
        && read.getConsistency() == ReadOptions.Consistency.LINEARIZABLE
        && read.getMinPosition() == 0
        && taskId.length() <= ClientConfig.BATCH_BYTES_MAX / ClientConfig.ITEMS_MAX
        && Context.current().getDeadline() == null
        && calls.timer().nanoTime() - aloneUntilNanos >= 0;
  }

  private GetTaskRequest request(String taskId, ReadOptions read) {
    return GetTaskRequest.newBuilder().setFleet(fleet).setTaskId(taskId).setRead(read).build();
  }

  /** In the place of a call that is counted already. */
  private void send(List<Get> gets) {
    Get oldest = gets.getFirst();
    if (gets.size() == 1) {
      alone(oldest, thenNext(oldest.answer::answered, oldest.answer::failed));
      return;
    }
    ReadTasksRequest.Builder request = ReadTasksRequest.newBuilder().setFleet(fleet);
    gets.forEach(get -> request.addTaskIds(get.taskId));
    ask(
        TasksGrpc.getReadTasksMethod(),
        request.build(),
        oldest.deadlineNanos,
        thenNext(response -> answered(gets, response), failure -> failed(gets, failure)));
  }

  private void answered(List<Get> gets, ReadTasksResponse response) {
    for (int i = 0; i < gets.size(); i++) {
      Get get = gets.get(i);
      if (i >= response.getResultsCount()) {
        alone(get, get.answer);
      } else {
        ReadTaskResult result = response.getResults(i);
        if (result.hasRefusal()) {
          get.answer.failed(CallFailure.of(result.getRefusal()));
        } else {
          get.answer.answered(
              GetTaskResponse.newBuilder()
                  .setInfo(response.getInfo())
                  .setTask(result.getTask())
                  .build());
        }
      }
    }
  }

  /** The fault may be another read's: a malformed id, or an earlier deadline. */
  private void failed(List<Get> gets, CallFailure failure) {
    long now = calls.timer().nanoTime();
    if (failure.reason() == ErrorReason.UNSUPPORTED) {
      aloneUntilNanos = now + ALONE_NANOS;
    }
    for (Get get : gets) {
      if (now - get.deadlineNanos >= 0) {
        get.answer.failed(failure);
      } else {
        alone(get, get.answer);
      }
    }
  }

  private void alone(Get get, Answer<GetTaskResponse> answer) {
    GetTaskRequest request = request(get.taskId, ReadOptions.getDefaultInstance());
    ask(TasksGrpc.getGetTaskMethod(), request, get.deadlineNanos, answer);
  }

  private <Q, R> void ask(
      MethodDescriptor<Q, R> method, Q request, long deadlineNanos, Answer<R> answer) {
    new Request<>(calls, calls.leader(), method, request, answer, false, 0, deadlineNanos).next();
  }

  /** The next call leaves after the callers have been told, who often bring new reads. */
  private <R> Answer<R> thenNext(Consumer<R> onAnswer, Consumer<CallFailure> onFailure) {
    return new Answer<>() {
      @Override
      public void answered(R response) {
        tellThenNext(() -> onAnswer.accept(response));
      }

      @Override
      public void failed(CallFailure failure) {
        tellThenNext(() -> onFailure.accept(failure));
      }
    };
  }

  private void tellThenNext(Runnable tell) {
    try {
      tell.run();
    } finally {
      List<Get> next = takeWaiting();
      if (!next.isEmpty()) {
        send(next);
      }
    }
  }

  /** Without any, a call less is under way. */
  private synchronized List<Get> takeWaiting() {
    List<Get> next = new ArrayList<>();
    while (!waiting.isEmpty() && next.size() < ClientConfig.ITEMS_MAX) {
      next.add(waiting.removeFirst());
    }
    if (next.isEmpty()) {
      underWay--;
    }
    return next;
  }
}
