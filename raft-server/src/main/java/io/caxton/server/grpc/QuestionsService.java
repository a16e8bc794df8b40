package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.GetQuestionRequest;
import io.caxton.v1.GetQuestionResponse;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionsGrpc;
import java.util.stream.Stream;

/** Questions over gRPC. */
final class QuestionsService extends QuestionsGrpc.QuestionsImplBase {
  QuestionsService(ReadCalls calls) {
    calls.table(QuestionsGrpc.getListQuestionsMethod(), QuestionsService::listQuestions);
    calls.lookUp(QuestionsGrpc.getGetQuestionMethod(), QuestionsService::getQuestion);
  }

  private static Stream<Keyed<Question>> listQuestions(
      State state, ListQuestionsRequest request, ByteString after) {
    return state
        .fleet(request.getFleet())
        .table(FleetTable.QUESTIONS)
        .scanAfter(index(request).build(), after)
        .filter(row -> !request.hasTo() || request.getTo().equals(row.item().getDebtor()));
  }

  private static IndexKey index(ListQuestionsRequest request) {
    if (request.getAll()) {
      return RowKeys.byAge();
    }
    return request.hasTo() ? RowKeys.openFor(request.getTo()) : RowKeys.open();
  }

  private static GetQuestionResponse.Builder getQuestion(State state, GetQuestionRequest request) {
    Question question =
        state.fleet(request.getFleet()).rows(FleetTable.QUESTIONS).get(request.getQuestionId());
    if (question == null) {
      throw RefusedException.notFound("question", request.getQuestionId());
    }
    return GetQuestionResponse.newBuilder().setQuestion(question);
  }
}
