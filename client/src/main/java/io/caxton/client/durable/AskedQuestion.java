package io.caxton.client.durable;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.Question;
import java.util.List;

/**
 * A question that a run has asked. An answer given here applies only to the call in {@link
 * #permits}.
 */
public final class AskedQuestion {
  private final CaxtonClient client;
  private final Question question;

  AskedQuestion(CaxtonClient client, Question question) {
    this.client = client;
    this.question = question;
  }

  public String id() {
    return question.getId();
  }

  public String text() {
    return question.getAsked().getText();
  }

  public List<String> choices() {
    return List.copyOf(question.getAsked().getChoicesList());
  }

  /** The call to be approved, as JSON; empty if there is none. */
  public String permits() {
    return question.getAsked().getPermits();
  }

  /** The identities that may answer; empty if any approver may. */
  public List<String> approvers() {
    return List.copyOf(question.getAsked().getApproversList());
  }

  /** Answers as the client's authenticated identity. */
  public void answer(String answer) {
    answer(answer, "");
  }

  /**
   * Answers with "yes" or "no" for an approval. Fails with QUESTION_CLOSED if another answer came
   * first.
   */
  public void answer(String answer, String by) {
    answer(answer, by, "");
  }

  /** Answers with a note. If a held effect is "done", the note is its result, as JSON. */
  public void answer(String answer, String by, String note) {
    CaxtonException.join(
        client
            .questions()
            .answer(
                AnswerQuestionRequest.newBuilder()
                    .setQuestionId(id())
                    .setAnswer(answer)
                    .setBy(by)
                    .setNote(note)
                    .setPermitsSha256(question.getPermitsSha256())
                    .build()));
  }
}
