package io.caxton.state.question;

import io.caxton.state.check.Checks;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.Refusal;
import java.util.List;
import java.util.Locale;

/** The rules for questions that only named identities may answer. */
public final class Approvers {
  private static final int SHOWN_MAX = 4;

  private Approvers() {}

  public static boolean mayAnswer(Question question, String identity) {
    List<String> approvers = question.getAsked().getApproversList();
    return approvers.isEmpty() || approvers.contains(identity) || isEscalatedTo(question, identity);
  }

  private static boolean isEscalatedTo(Question question, String identity) {
    return question.getEscalatedWallMillis() != 0
        && question.getAsked().getEscalateTo().equals(identity);
  }

  /**
   * Whether a run must ask again, because the stored outcome could not have come about under the
   * terms that its handler sets now. Otherwise an earlier attempt could obtain the approval under
   * weaker terms.
   */
  public static boolean mustAskAgain(Question stored, NewQuestion terms) {
    if (terms.getApproversCount() == 0) {
      return false;
    }
    NewQuestion asked = stored.getAsked();
    return switch (stored.getState()) {
      case QUESTION_STATE_ANSWERED ->
          !terms.getApproversList().contains(stored.getAnsweredBy())
              && !(isEscalatedTo(stored, stored.getAnsweredBy())
                  && asked.getEscalateTo().equals(terms.getEscalateTo())
                  && asked.getEscalateAfterMillis() >= terms.getEscalateAfterMillis());
      case QUESTION_STATE_EXPIRED ->
          !stored.getAnswer().isEmpty()
              && !(asked.getDefaultAnswer().equals(terms.getDefaultAnswer())
                  && asked.getWithinMillis() >= terms.getWithinMillis()
                  && asked.getApproversList().containsAll(terms.getApproversList()));
      default -> false;
    };
  }

  static Refusal denied(Question question, String by) {
    List<String> names = question.getAsked().getApproversList();
    return Refusals.of(
        ErrorReason.PERMISSION_DENIED,
        String.format(
            Locale.ROOT,
            "%s is not an approver of question \"%s\"; its approvers are %s%s",
            by.isEmpty() ? "an anonymous caller" : Checks.shown(by),
            question.getId(),
            String.join(", ", names.subList(0, Math.min(SHOWN_MAX, names.size()))),
            names.size() > SHOWN_MAX ? " and others" : ""));
  }
}
