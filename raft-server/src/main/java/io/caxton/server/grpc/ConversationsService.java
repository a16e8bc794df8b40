package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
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
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.ListConversationsResponse;
import io.caxton.v1.ListDeadMessagesRequest;
import io.caxton.v1.ListDeadMessagesResponse;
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
  private final Reads reads;
  private final WaitingReceives inbox;
  private final BodyStreams bodies;
  private final PushStreams streams;
  private final StreamLimit limit;

  ConversationsService(
      Writes writes,
      Reads reads,
      WaitingReceives inbox,
      BodyStreams bodies,
      PushStreams streams,
      StreamLimit limit) {
    this.writes = writes;
    this.reads = reads;
    this.inbox = inbox;
    this.bodies = bodies;
    this.streams = streams;
    this.limit = limit;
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

  @Override
  public void getConversation(
      GetConversationRequest request, StreamObserver<GetConversationResponse> call) {
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            GetConversationResponse.newBuilder()
                .setInfo(info)
                .setConversation(
                    HistorySource.conversation(
                        state, request.getFleet(), request.getConversationId()))
                .build());
  }

  @Override
  public void listConversations(
      ListConversationsRequest request, StreamObserver<ListConversationsResponse> call) {
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) -> ConversationReads.list(state, request, after),
        slice ->
            ListConversationsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllConversations(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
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

  @Override
  public void listObligations(
      ListObligationsRequest request, StreamObserver<ListObligationsResponse> call) {
    reads.answerScan(
        call,
        request,
        request.getRead(),
        (state, info) -> obligations(state, request).setInfo(info).build());
  }

  private static ListObligationsResponse.Builder obligations(
      State state, ListObligationsRequest request) {
    if (state.agent(request.getFleet(), request.getAgentId()).isEmpty()) {
      throw RefusedException.notFound("agent", request.getAgentId());
    }
    return ConversationReads.obligations(state, request.getFleet(), request.getAgentId());
  }

  @Override
  public void listDeadMessages(
      ListDeadMessagesRequest request, StreamObserver<ListDeadMessagesResponse> call) {
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) -> ConversationReads.dead(state, request, after),
        slice ->
            ListDeadMessagesResponse.newBuilder()
                .setInfo(slice.info())
                .addAllMessages(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
