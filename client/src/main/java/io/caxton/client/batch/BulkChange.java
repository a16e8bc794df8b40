package io.caxton.client.batch;

import io.caxton.client.call.Answer;
import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Page;
import io.caxton.v1.TasksGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Changes the tasks that meet a filter page by page, one call at a time.
 *
 * @param <T> what the answers add up to
 */
public final class BulkChange<T> implements Answer<ChangeTasksResponse> {
  private static final int PAGE_SIZE = 1_000;

  private final Calls calls;
  private final ChangeTasksRequest request;
  private final BiFunction<T, ChangeTasksResponse, T> adding;
  private final Consumer<T> progress;
  private final CompletableFuture<T> done = new CompletableFuture<>();

  // Only touched by the one call that is under way.
  private T sofar;
  private String token = "";
  private boolean deduplicated = true;

  public BulkChange(
      Calls calls,
      ChangeTasksRequest request,
      T nothing,
      BiFunction<T, ChangeTasksResponse, T> adding,
      Consumer<T> progress) {
    this.calls = calls;
    this.request = request;
    this.adding = adding;
    this.progress = progress;
    sofar = nothing;
  }

  public CompletableFuture<T> run() {
    next("");
    return done;
  }

  private void next(String from) {
    token = from;
    ChangeTasksRequest page =
        request.toBuilder().setPage(Page.newBuilder().setSize(PAGE_SIZE).setToken(from)).build();
    if (deduplicated && !request.getPreview()) {
      // A page that is sent again would otherwise report that it changed nothing.
      calls.mutate(
          TasksGrpc.getChangeTasksMethod(),
          call -> page.toBuilder().setCall(call).build(),
          0,
          this);
    } else {
      calls.ask(calls.leader(), TasksGrpc.getChangeTasksMethod(), page, 0, this);
    }
  }

  @Override
  public void answered(ChangeTasksResponse response) {
    calls.complete(() -> add(response));
  }

  @Override
  public void failed(CallFailure failure) {
    if (!token.isEmpty() && failure.reason() == ErrorReason.PAGE_EXPIRED) {
      // Another node leads, or it took too long: what is done already is not found again.
      next("");
    } else if (deduplicated && failure.reason() == ErrorReason.UNSUPPORTED) {
      // The cluster is below feature level 8.
      deduplicated = false;
      next(token);
    } else {
      calls.complete(() -> done.completeExceptionally(calls.exception(failure)));
    }
  }

  private void add(ChangeTasksResponse response) {
    try {
      sofar = adding.apply(sofar, response);
      progress.accept(sofar);
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
      return;
    }
    if (response.getNextPageToken().isEmpty() || done.isDone()) {
      done.complete(sofar);
    } else {
      next(response.getNextPageToken());
    }
  }
}
