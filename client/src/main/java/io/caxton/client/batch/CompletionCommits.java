package io.caxton.client.batch;

import io.caxton.client.call.Calls;
import io.caxton.client.node.ClientConfig;
import io.caxton.v1.Call;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.CommitResponse;
import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.Completion;
import io.caxton.v1.DocumentWrite;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Completes tasks, each atomically with one document write, in commits that many tasks share. */
public final class CompletionCommits {
  private record Item(Completion completion, DocumentWrite document) {}

  private final Calls calls;
  private final CommitRequest header;
  private final Batcher<Item, CommitRequest, CommitResponse, CommitResponse> batcher;

  public CompletionCommits(Calls calls, String fleet, String agentId, long epoch) {
    this.calls = calls;
    header = CommitRequest.newBuilder().setFleet(fleet).setAgentId(agentId).setEpoch(epoch).build();
    BatchKind<Item, CommitRequest, CommitResponse, CommitResponse> kind =
        new BatchKind<>(
            CommitsGrpc.getCommitMethod(),
            "completions",
            item -> item.completion.getSerializedSize() + item.document.getSerializedSize(),
            (call, items) -> request(call, items.stream().map(item -> item.item).toList()),
            (response, index, item) -> {
              item.complete(response);
              return Optional.empty();
            });
    // The completion and the document each count toward a commit's item limit.
    batcher = new Batcher<>(calls, kind, Batcher.ITEMS_WORTH_A_CALL, ClientConfig.ITEMS_MAX / 2);
  }

  /** A commit is atomic, so this also fails if another task in the same commit is rejected. */
  public CompletableFuture<CommitResponse> shared(Completion completion, DocumentWrite document) {
    return batcher.offer(new Item(completion, document));
  }

  public CompletableFuture<CommitResponse> alone(Completion completion, DocumentWrite document) {
    return calls.mutate(
        CommitsGrpc.getCommitMethod(),
        call -> request(call, List.of(new Item(completion, document))),
        0);
  }

  private CommitRequest request(Call call, List<Item> items) {
    CommitRequest.Builder request = header.toBuilder().setCall(call);
    items.forEach(item -> request.addCompletions(item.completion).addDocuments(item.document));
    return request.build();
  }
}
