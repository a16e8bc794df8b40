package io.caxton.client.value;

import io.caxton.client.call.Calls;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictsGrpc;
import io.caxton.v1.GetConflictRequest;
import io.caxton.v1.GetConflictResponse;
import io.caxton.v1.ListConflictsRequest;
import io.caxton.v1.ListConflictsResponse;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ResolveConflictRequest;
import io.caxton.v1.ResolveConflictResponse;
import java.util.concurrent.CompletableFuture;

/** The conflicts of one fleet. */
public final class Conflicts {
  private final Calls calls;
  private final String fleet;

  /** For the library itself. */
  public Conflicts(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** One page; sets the fleet. */
  public CompletableFuture<ListConflictsResponse> list(ListConflictsRequest request) {
    return calls.read(
        ConflictsGrpc.getListConflictsMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }

  public CompletableFuture<GetConflictResponse> get(String id, ReadOptions read) {
    return calls.read(
        ConflictsGrpc.getGetConflictMethod(),
        GetConflictRequest.newBuilder().setFleet(fleet).setId(id).setRead(read).build(),
        read);
  }

  /** REVISION_MISMATCH if somebody was first, or if the conflict has other sides by now. */
  public CompletableFuture<ResolveConflictResponse> resolve(
      Conflict conflict, Decision decision, String by) {
    ResolveConflictRequest.Builder request =
        ResolveConflictRequest.newBuilder()
            .setFleet(fleet)
            .setId(conflict.getId())
            .setRevision(conflict.getRevision())
            .setBy(by);
    switch (decision) {
      case Decision.Side side -> request.setSide(side.number());
      case Decision.Text text -> request.setText(text.text());
    }
    return calls.mutate(
        ConflictsGrpc.getResolveConflictMethod(), call -> request.setCall(call).build(), 0);
  }
}
