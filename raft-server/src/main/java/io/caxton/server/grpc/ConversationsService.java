package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.grpc.stream.HistorySource;
import io.caxton.server.grpc.stream.InboxStream;
import io.caxton.server.grpc.stream.PushStream;
import io.caxton.server.grpc.stream.PushStreams;
import io.caxton.server.grpc.stream.StreamLimit;
import io.caxton.server.grpc.wait.WaitingReceives;
import io.caxton.state.conversation.ConversationReads;
import io.caxton.state.view.State;
import io.caxton.v1.ConversationsGrpc;
import io.caxton.v1.GetConversationRequest;
import io.caxton.v1.GetConversationResponse;
import io.caxton.v1.ListObligationsRequest;
import io.caxton.v1.ListObligationsResponse;
import io.caxton.v1.ReadHistoryRequest;
import io.caxton.v1.ReadHistoryResponse;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.ReceiveMessagesResponse;
import io.caxton.v1.StreamMessagesRequest;
import io.caxton.v1.StreamMessagesResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Conversations over gRPC. */
final class ConversationsService extends ConversationsGrpc.ConversationsImplBase {
  private final Writes writes;
  private final WaitingReceives inbox;
  private final BodyStreams bodies;
  private final PushStreams streams;
  private final StreamLimit limit;

  ConversationsService(
      Writes writes,
      ReadCalls calls,
      WaitingReceives inbox,
      BodyStreams bodies,
      PushStreams streams,
      StreamLimit limit) {
    this.writes = writes;
    this.inbox = inbox;
    this.bodies = bodies;
    this.streams = streams;
    this.limit = limit;
    calls.lookUp(
        ConversationsGrpc.getGetConversationMethod(), ConversationsService::getConversation);
    calls.table(ConversationsGrpc.getListConversationsMethod(), ConversationReads::list);
    calls.scan(ConversationsGrpc.getListObligationsMethod(), ConversationsService::obligations);
    calls.table(ConversationsGrpc.getListDeadMessagesMethod(), ConversationReads::dead);
  }

  @Override
  public void receiveMessages(
      ReceiveMessagesRequest request, StreamObserver<ReceiveMessagesResponse> call) {
    UnaryReplies.send(call, () -> inbox.receive(request, UnaryReplies.cancelled(call)));
  }

  @Override
  public StreamObserver<StreamMessagesRequest> streamMessages(
      StreamObserver<StreamMessagesResponse> call) {
    PushStream<StreamMessagesResponse> push =
        new PushStream<>(
            (ServerCallStreamObserver<StreamMessagesResponse>) call, inbox.lines(), streams, limit);
    push.begin();
    return new InboxStream(push, writes, inbox);
  }

  private static GetConversationResponse.Builder getConversation(
      State state, GetConversationRequest request) {
    return GetConversationResponse.newBuilder()
        .setConversation(
            HistorySource.conversation(state, request.getFleet(), request.getConversationId()));
  }

  @Override
  public void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryResponse> call) {
    bodies.sequence(
        (ServerCallStreamObserver<ReadHistoryResponse>) call,
        request,
        request.getRead(),
        new HistorySource(request),
        new BodyStreams.Span(request.getFromSeq(), request.getToSeq(), false));
  }

  private static ListObligationsResponse.Builder obligations(
      State state, ListObligationsRequest request) {
    if (state.agent(request.getFleet(), request.getAgentId()).isEmpty()) {
      throw RefusedException.notFound("agent", request.getAgentId());
    }
    return ConversationReads.obligations(state, request.getFleet(), request.getAgentId());
  }
}
