package io.caxton.server.grpc.wait;

import io.caxton.server.access.Principal;
import io.caxton.server.grpc.call.Writes;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.ReceiveMessagesResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * Where agents wait for messages when their inbox has none; leader only. A receive is proposed only
 * when there is something, so waiting costs no log entries. Thread-safe.
 */
public final class WaitingReceives {
  private final Writes writes;
  private final WaitingLines lines;
  private final Deliveries deliveries;

  /**
   * @param hasMessages whether (fleet, agent) has a message to deliver now
   */
  public WaitingReceives(
      Writes writes,
      BiPredicate<String, String> hasMessages,
      Executor replies,
      Deliveries deliveries) {
    this.writes = writes;
    this.lines = new WaitingLines(inbox -> hasMessages.test(inbox.fleet(), inbox.name()), replies);
    this.deliveries = deliveries;
  }

  public WaitingLines lines() {
    return lines;
  }

  /** A unary receive, waiting as long as it asks. */
  public CompletableFuture<ReceiveMessagesResponse> receive(
      ReceiveMessagesRequest request, BooleanSupplier gone) {
    Command command = Principal.command().setReceiveMessages(request).build();
    writes.check(command);
    return lines.take(
        keys(request),
        request.getWaitMillis(),
        gone,
        () -> propose(command, request),
        ReceiveMessagesResponse.getDefaultInstance());
  }

  private CompletableFuture<ReceiveMessagesResponse> propose(
      Command command, ReceiveMessagesRequest request) {
    writes.requireLeader();
    return writes.propose(command).thenCompose(result -> deliver(result, request));
  }

  /** A receive on behalf of a stream. */
  public CompletableFuture<ReceiveMessagesResponse> receiveForStream(
      ReceiveMessagesRequest request) {
    return writes
        .proposeInternal(Command.newBuilder().setReceiveMessages(request).build())
        .thenCompose(result -> deliver(result, request));
  }

  private CompletableFuture<ReceiveMessagesResponse> deliver(
      Result result, ReceiveMessagesRequest request) {
    lines.wakeLeftOver(keys(request));
    return deliveries.complete(result, request.getAgentId());
  }

  /** Something can be delivered. */
  public void inboxReady(String fleet, String agentId) {
    lines.ready(new WaitingLines.Key(fleet, agentId));
  }

  public static List<WaitingLines.Key> keys(ReceiveMessagesRequest request) {
    return List.of(new WaitingLines.Key(Fleets.nameOf(request.getFleet()), request.getAgentId()));
  }
}
