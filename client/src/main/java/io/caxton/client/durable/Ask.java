package io.caxton.client.durable;

import io.caxton.client.codec.Codec;
import io.caxton.client.envelope.Envelopes;
import io.caxton.v1.NewQuestion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** A question for a person. Immutable: each option returns a copy. */
public final class Ask {
  final NewQuestion question;

  private Ask(NewQuestion.Builder question) {
    this.question = question.build();
  }

  public static Ask of(String text) {
    NewQuestion.Builder question = NewQuestion.newBuilder().setText(text);
    Envelopes.checkPlain(question.getTextBytes(), "the question");
    return new Ask(question);
  }

  /** Names the person or role that should answer. This filters lists and is not access control. */
  public Ask to(String person) {
    return new Ask(question.toBuilder().setTo(person));
  }

  /**
   * Lets only these identities answer. They also need the approver role. While access control is
   * off, the name that the caller claims is compared instead.
   */
  public Ask approvers(String... identities) {
    if (identities.length == 0) {
      throw new IllegalArgumentException("approvers must name at least one identity");
    }
    return new Ask(question.toBuilder().clearApprovers().addAllApprovers(List.of(identities)));
  }

  /** Restricts the answer, which is otherwise any text. */
  public Ask choices(String... choices) {
    return new Ask(question.toBuilder().clearChoices().addAllChoices(List.of(choices)));
  }

  /**
   * Binds the answer to a call, shown as at most 16 KiB of JSON. If the call changes, the run asks
   * again.
   */
  public Ask permits(Object call) {
    return new Ask(
        question.toBuilder()
            .setPermits(
                new String(Codec.json().encode(call, Object.class), StandardCharsets.UTF_8)));
  }

  /** Applies the default answer after this time, from one second to 365 days. */
  public Ask within(Duration limit, String defaultAnswer) {
    return new Ask(
        question.toBuilder().setWithinMillis(limit.toMillis()).setDefaultAnswer(defaultAnswer));
  }

  public Ask remindEvery(Duration interval) {
    return new Ask(question.toBuilder().setRemindEveryMillis(interval.toMillis()));
  }

  public Ask escalate(Duration after, String person) {
    return new Ask(
        question.toBuilder().setEscalateAfterMillis(after.toMillis()).setEscalateTo(person));
  }

  /**
   * Submits a task with the question's text to this queue at the start, at reminders and at
   * escalation.
   */
  public Ask noticeQueue(String queue) {
    return new Ask(question.toBuilder().setNoticeQueue(queue));
  }
}
