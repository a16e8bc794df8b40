package io.caxton.client.durable;

import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;

/**
 * The answer to an {@link Ask}.
 *
 * @param by the authenticated identity or, without access control, the name that the caller gave
 * @param expired true if no one answered in time, so that the text is the default answer
 */
public record QuestionAnswer(String text, String by, String note, boolean expired) {
  static QuestionAnswer of(Question question) {
    return new QuestionAnswer(
        question.getAnswer(),
        question.getAnsweredBy(),
        question.getNote(),
        question.getState() == QuestionState.QUESTION_STATE_EXPIRED);
  }
}
