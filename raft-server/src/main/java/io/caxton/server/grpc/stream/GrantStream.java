package io.caxton.server.grpc.stream;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.wait.Grants;
import io.caxton.server.grpc.wait.WaitingClaims;
import io.caxton.server.grpc.wait.WaitingLines;
import io.caxton.state.result.Result;
import io.caxton.state.task.TaskChecks;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.ClaimTasksResponse;
import io.caxton.v1.Command;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.RedeliverGrants;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.StreamGrantsRequest;
import io.caxton.v1.StreamGrantsResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An agent's side of a stream of grants; see {@link PushStream}. */
public final class GrantStream extends PushRequests<StreamGrantsRequest> {
  private final PushStream<StreamGrantsResponse> push;
  private final Writes writes;
  private final WaitingClaims claims;

  public GrantStream(PushStream<StreamGrantsResponse> push, Writes writes, WaitingClaims claims) {
    super(push);
    this.push = push;
    this.writes = writes;
    this.claims = claims;
  }

  @Override
  void take(StreamGrantsRequest message) {
    switch (message.getMessageCase()) {
      case OPEN -> open(message.getOpen());
      case CREDIT -> push.addCredit(message.getCredit());
      case WITHDRAWN_CREDIT -> push.withdrawCredit(message.getWithdrawnCredit());
      case MESSAGE_NOT_SET -> throw neither();
    }
  }

  private void open(OpenGrants request) {
    writes.requireLeader();
    RefusedException.throwIf(TaskChecks.check(request));
    push.open(new Source(request), request.getCredit());
  }

  private final class Source implements PushStream.Source<StreamGrantsResponse> {
    private final OpenGrants open;
    private final ClaimTasksRequest claim;
    private final List<WaitingLines.Key> keys;

    Source(OpenGrants open) {
      this.open = open;
      claim =
          ClaimTasksRequest.newBuilder()
              .setFleet(open.getFleet())
              .setAgentId(open.getAgentId())
              .setEpoch(open.getEpoch())
              .addAllQueues(open.getQueuesList())
              .setTakeTurns(open.getTakeTurns())
              .setLeaseMillis(open.getLeaseMillis())
              .build();
      keys = claims.keys(claim);
    }

    @Override
    public PushStream.Agent agent() {
      return new PushStream.Agent(open.getFleet(), open.getAgentId(), open.getEpoch());
    }

    @Override
    public List<WaitingLines.Key> keys() {
      return keys;
    }

    @Override
    public List<String> queues() {
      return keys.stream().map(WaitingLines.Key::name).toList();
    }

    @Override
    public List<WaitingLines.Key> places() {
      return claims.places(claim);
    }

    @Override
    public CompletableFuture<PushStream.Delivery<StreamGrantsResponse>> redeliver() {
      Command redeliver =
          Command.newBuilder()
              .setRedeliverGrants(
                  RedeliverGrants.newBuilder()
                      .setFleet(open.getFleet())
                      .setAgentId(open.getAgentId())
                      .setEpoch(open.getEpoch())
                      .addAllHeldGrants(open.getHeldGrantsList()))
              .build();
      return writes.proposeInternal(redeliver).thenApply(result -> delivery(result, true));
    }

    @Override
    public CompletableFuture<PushStream.Delivery<StreamGrantsResponse>> take(int max) {
      return claims
          .claimForStream(claim.toBuilder().setMaxTasks(max).build())
          .thenApply(result -> delivery(result, false));
    }

    @Override
    public Optional<StreamGrantsResponse> cancellations(List<HeldGrant> grants) {
      return open.getPushCancellations()
          ? Optional.of(StreamGrantsResponse.newBuilder().addAllCancelled(grants).build())
          : Optional.empty();
    }

    @Override
    public Optional<StreamGrantsResponse> atLimit() {
      return open.getPushChanges()
          ? Optional.of(StreamGrantsResponse.newBuilder().setAtLimit(true).build())
          : Optional.empty();
    }

    @Override
    public Optional<StreamGrantsResponse> changes(
        List<HeldGrant> runs, Optional<RunOutcomes> resumed) {
      return open.getPushChanges()
          ? Optional.of(
              StreamGrantsResponse.newBuilder()
                  .addAllChanged(runs)
                  .addAllResumed(resumed.map(RunOutcomes::toByteString).stream().toList())
                  .build())
          : Optional.empty();
    }

    private PushStream.Delivery<StreamGrantsResponse> delivery(Result result, boolean again) {
      ClaimTasksResponse grants = Grants.ofClaim(result);
      if (grants.getGrantsCount() == 0) {
        return new PushStream.Delivery<>(Optional.empty(), 0);
      }
      return new PushStream.Delivery<>(
          Optional.of(
              StreamGrantsResponse.newBuilder()
                  .addAllGrants(grants.getGrantsList())
                  .setRedelivered(again)
                  .build()),
          again ? 0 : grants.getGrantsCount());
    }
  }
}
