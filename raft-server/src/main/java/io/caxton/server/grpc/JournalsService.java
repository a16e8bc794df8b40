package io.caxton.server.grpc;

import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.grpc.stream.EventSource;
import io.caxton.state.view.State;
import io.caxton.v1.GetJournalRequest;
import io.caxton.v1.GetJournalResponse;
import io.caxton.v1.JournalsGrpc;
import io.caxton.v1.ReadEventsRequest;
import io.caxton.v1.ReadEventsResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Journals over gRPC. */
final class JournalsService extends JournalsGrpc.JournalsImplBase {
  private final BodyStreams streams;

  JournalsService(ReadCalls calls, BodyStreams streams) {
    this.streams = streams;
    calls.lookUp(JournalsGrpc.getGetJournalMethod(), JournalsService::getJournal);
  }

  @Override
  public void readEvents(ReadEventsRequest request, StreamObserver<ReadEventsResponse> call) {
    streams.sequence(
        (ServerCallStreamObserver<ReadEventsResponse>) call,
        request,
        request.getRead(),
        new EventSource(request),
        new BodyStreams.Span(request.getFromSeq(), request.getToSeq(), request.getFollow()));
  }

  private static GetJournalResponse.Builder getJournal(State state, GetJournalRequest request) {
    return GetJournalResponse.newBuilder()
        .setJournal(EventSource.journal(state, request.getFleet(), request.getAgentId()));
  }
}
