package io.caxton.client.run;

import io.caxton.client.call.Calls;
import io.caxton.client.envelope.Envelopes;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AnswerQuestionResponse;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.AskQuestionResponse;
import io.caxton.v1.GetQuestionRequest;
import io.caxton.v1.GetQuestionResponse;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.ListQuestionsResponse;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionsGrpc;
import io.caxton.v1.ReadOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The questions of one fleet to people and outside systems. */
public final class Questions {
  private final Calls calls;
  private final String fleet;

  /** For the library itself. */
  public Questions(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** Outside of a handler; sets call and fleet. */
  public CompletableFuture<AskQuestionResponse> ask(AskQuestionRequest request) {
    return calls.mutate(
        QuestionsGrpc.getAskQuestionMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  /**
   * Fails with QUESTION_CLOSED, which names who was first, unless it counts. Sets call and fleet.
   */
  public CompletableFuture<AnswerQuestionResponse> answer(AnswerQuestionRequest request) {
    Envelopes.checkPlain(request.getAnswerBytes(), "the answer");
    Envelopes.checkPlain(request.getNoteBytes(), "the note");
    if (calls.references().codec().isEmpty()) {
      return send(request);
    }
    // The cluster must be able to read an answer that it compares with choices.
    String sealed =
        calls.envelopes().sealText(request.getAnswer(), Optional.of(request.getQuestionId()));
    return get(request.getQuestionId())
        .thenCompose(
            question -> {
              calls.envelopes().require(question.getAsked().getTextBytes());
              return send(
                  question.getAsked().getChoicesCount() > 0
                      ? request
                      : request.toBuilder().setAnswer(sealed).build());
            });
  }

  private CompletableFuture<AnswerQuestionResponse> send(AnswerQuestionRequest request) {
    return calls.mutate(
        QuestionsGrpc.getAnswerQuestionMethod(),
        call -> request.toBuilder().setCall(call).setFleet(fleet).build(),
        0);
  }

  public CompletableFuture<AnswerQuestionResponse> answer(
      String questionId, String answer, String by) {
    return answer(
        AnswerQuestionRequest.newBuilder()
            .setQuestionId(questionId)
            .setAnswer(answer)
            .setBy(by)
            .build());
  }

  public CompletableFuture<Question> get(String questionId) {
    return calls
        .read(
            QuestionsGrpc.getGetQuestionMethod(),
            GetQuestionRequest.newBuilder().setFleet(fleet).setQuestionId(questionId).build(),
            ReadOptions.getDefaultInstance())
        .thenApply(GetQuestionResponse::getQuestion);
  }

  /** One page; sets the fleet. */
  public CompletableFuture<ListQuestionsResponse> list(ListQuestionsRequest request) {
    return calls.read(
        QuestionsGrpc.getListQuestionsMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }
}
