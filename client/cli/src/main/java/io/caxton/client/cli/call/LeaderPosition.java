package io.caxton.client.cli.call;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListQueuesResponse;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import java.util.concurrent.CompletableFuture;

/** Reads the cluster's position linearizably, also for an operator who has no role in a fleet. */
public final class LeaderPosition {
  private static final ListQueuesRequest READ =
      ListQueuesRequest.newBuilder().setPage(Page.newBuilder().setSize(1)).build();

  private LeaderPosition() {}

  public static CompletableFuture<Long> read(CaxtonClient client) {
    // Older clusters support only the first of these calls.
    return client
        .queues()
        .list(READ)
        .thenApply(ListQueuesResponse::getInfo)
        .exceptionallyCompose(
            failure ->
                failure.getCause() instanceof CaxtonException denied
                        && denied.reason() == ErrorReason.PERMISSION_DENIED
                    ? client.access().status().thenApply(status -> status.getInfo())
                    : CompletableFuture.failedFuture(failure))
        .thenApply(ReadInfo::getPosition);
  }
}
