package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.GetQuestionRequest;
import io.caxton.v1.GetQuestionResponse;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.ListQuestionsResponse;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionsGrpc;
import io.grpc.stub.StreamObserver;

/** Questions over gRPC. */
final class QuestionsService extends QuestionsGrpc.QuestionsImplBase {
  private final Reads reads;

  QuestionsService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void listQuestions(
      ListQuestionsRequest request, StreamObserver<ListQuestionsResponse> call) {
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) ->
            state
                .fleet(request.getFleet())
                .table(FleetTable.QUESTIONS)
                .scanAfter(index(request).build(), after)
                .filter(row -> !request.hasTo() || request.getTo().equals(row.item().getDebtor())),
        slice ->
            ListQuestionsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllQuestions(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }

  private static IndexKey index(ListQuestionsRequest request) {
    if (request.getAll()) {
      return RowKeys.byAge();
    }
    return request.hasTo() ? RowKeys.openFor(request.getTo()) : RowKeys.open();
  }

  @Override
  public void getQuestion(GetQuestionRequest request, StreamObserver<GetQuestionResponse> call) {
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) -> {
          Question question =
              state
                  .fleet(request.getFleet())
                  .rows(FleetTable.QUESTIONS)
                  .get(request.getQuestionId());
          if (question == null) {
            throw RefusedException.notFound("question", request.getQuestionId());
          }
          return GetQuestionResponse.newBuilder().setInfo(info).setQuestion(question).build();
        });
  }
}
