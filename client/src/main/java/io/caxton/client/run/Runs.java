package io.caxton.client.run;

import io.caxton.client.batch.BatchKind;
import io.caxton.client.batch.Batcher;
import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AdvanceRunsResponse;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.DiscardEffectResponse;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.ForkRunResponse;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.Part;
import io.caxton.v1.PreviewForkRequest;
import io.caxton.v1.PreviewForkResponse;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.SettleEffectResponse;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalResult;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SignalTasksResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** What the handlers of one fleet have recorded. */
public final class Runs {
  private static final int ITEMS_WORTH_A_CALL = 500;

  private final Calls calls;
  private final String fleet;

  /** For the library itself. */
  public Runs(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** One page; sets the fleet. */
  public CompletableFuture<ListEffectsResponse> effects(ListEffectsRequest request) {
    return calls.read(
        RunsGrpc.getListEffectsMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }

  /**
   * Discards the last recorded result of a dead task or message, such as an unusable model
   * response, so that a redrive makes the call again. Sets the fleet.
   */
  public CompletableFuture<DiscardEffectResponse> discard(DiscardEffectRequest request) {
    return calls.mutate(
        RunsGrpc.getDiscardEffectMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /** Reads one page of a run's history. Sets the fleet. */
  public CompletableFuture<GetRunResponse> get(GetRunRequest request) {
    return calls.read(
        RunsGrpc.getGetRunMethod(), request.toBuilder().setFleet(fleet).build(), request.getRead());
  }

  /**
   * Reads every page of a run's history into one response. An unfinished run can advance between
   * pages. Sets the fleet.
   */
  public CompletableFuture<GetRunResponse> getAll(GetRunRequest request) {
    return get(request).thenCompose(first -> remainingPages(request, first.toBuilder()));
  }

  /**
   * Sends signals to unfinished tasks. The batch is not atomic, so check each result for a refusal.
   * Sets the fleet.
   */
  public CompletableFuture<SignalTasksResponse> signal(SignalTasksRequest request) {
    SignalTasksRequest slim = calls.references().slim(request);
    return calls.mutate(
        RunsGrpc.getSignalTasksMethod(),
        call -> slim.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /** Sends one signal and fails if it is rejected. The result is false for a duplicate. */
  public CompletableFuture<Boolean> signal(Signal signal) {
    return signal(SignalTasksRequest.newBuilder().addSignals(signal).build())
        .thenApply(
            response -> {
              SignalResult result = response.getResults(0);
              if (result.hasRefusal()) {
                throw calls.exception(CallFailure.of(result.getRefusal()));
              }
              return !result.getDuplicate();
            });
  }

  /** Records what happened to an effect whose outcome is unknown. Sets the fleet. */
  public CompletableFuture<SettleEffectResponse> settle(SettleEffectRequest request) {
    SettleEffectRequest slim = calls.references().slim(request);
    return calls.mutate(
        RunsGrpc.getSettleEffectMethod(),
        call -> slim.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /**
   * Submits a copy of a finished or dead task that reuses the results recorded before a key. Sets
   * the fleet.
   */
  public CompletableFuture<ForkRunResponse> fork(ForkRunRequest request) {
    ForkRunRequest slim = calls.references().slim(request);
    return calls.mutate(
        RunsGrpc.getForkRunMethod(),
        call -> slim.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /** Reads one page of what {@link #fork} would reuse and run again. Sets the fleet. */
  public CompletableFuture<PreviewForkResponse> previewFork(PreviewForkRequest request) {
    return calls.read(
        RunsGrpc.getPreviewForkMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }

  /** Reads every page of a fork's preview into one response. Sets the fleet. */
  public CompletableFuture<PreviewForkResponse> previewForkAll(PreviewForkRequest request) {
    return previewFork(request).thenCompose(first -> remainingPages(request, first.toBuilder()));
  }

  private CompletableFuture<GetRunResponse> remainingPages(
      GetRunRequest request, GetRunResponse.Builder all) {
    if (all.getNextPageToken().isEmpty()) {
      return CompletableFuture.completedFuture(all.build());
    }
    return get(request.toBuilder()
            .setPage(request.getPage().toBuilder().setToken(all.getNextPageToken()))
            .build())
        .thenCompose(
            page ->
                remainingPages(
                    request,
                    all.addAllEntries(page.getEntriesList())
                        .setNextPageToken(page.getNextPageToken())));
  }

  private CompletableFuture<PreviewForkResponse> remainingPages(
      PreviewForkRequest request, PreviewForkResponse.Builder all) {
    if (all.getNextPageToken().isEmpty()) {
      return CompletableFuture.completedFuture(all.build());
    }
    return previewFork(
            request.toBuilder()
                .setPage(request.getPage().toBuilder().setToken(all.getNextPageToken()))
                .build())
        .thenCompose(
            page ->
                remainingPages(
                    request,
                    all.addAllEntries(page.getEntriesList())
                        .setNextPageToken(page.getNextPageToken())));
  }

  /**
   * Gives each part of a task once and in order, over lost connections; the listener may block. The
   * future completes when the task has ended; cancel it to stop. Sets the fleet.
   */
  public CompletableFuture<Void> follow(ReadPartsRequest request, Consumer<Part> listener) {
    return new PartReader(request.toBuilder().setFleet(fleet).build(), listener).start(calls);
  }

  /** Records items in the given order. Check each result for a refusal. Sets the fleet. */
  public CompletableFuture<AdvanceRunsResponse> advance(AdvanceRunsRequest request) {
    return calls.mutate(
        RunsGrpc.getAdvanceRunsMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /** Records for one instance of an agent. Keep the function: it gathers its calls. */
  public Function<RunItem, CompletableFuture<RunResult>> recorder(String agentId, long epoch) {
    BatchKind<RunItem, AdvanceRunsRequest, AdvanceRunsResponse, RunResult> kind =
        new BatchKind<>(
            RunsGrpc.getAdvanceRunsMethod(),
            "items",
            RunItem::getSerializedSize,
            (call, items) -> {
              AdvanceRunsRequest.Builder request =
                  AdvanceRunsRequest.newBuilder()
                      .setCall(call)
                      .setFleet(fleet)
                      .setAgentId(agentId)
                      .setEpoch(epoch);
              items.forEach(item -> request.addItems(item.item));
              return request.build();
            },
            (response, i, item) -> {
              RunResult result = response.getResults(i);
              if (result.hasRefusal()) {
                return Optional.of(result.getRefusal());
              }
              item.complete(result);
              return Optional.empty();
            });
    return new Batcher<>(calls, kind, ITEMS_WORTH_A_CALL)::offer;
  }
}
