package io.caxton.client.run;

import io.caxton.client.batch.BatchKind;
import io.caxton.client.batch.Batcher;
import io.caxton.client.call.Calls;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AdvanceRunsResponse;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.DiscardEffectResponse;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.Part;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.RunsGrpc;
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

  /**
   * Gives each part of a task once and in order, over lost connections; the listener may block. The
   * future completes when the task has ended; cancel it to stop. Sets the fleet.
   */
  public CompletableFuture<Void> follow(ReadPartsRequest request, Consumer<Part> listener) {
    return new PartReader(request.toBuilder().setFleet(fleet).build(), listener).start(calls);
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
