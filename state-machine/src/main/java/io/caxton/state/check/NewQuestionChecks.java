package io.caxton.state.check;

import io.caxton.v1.FormType;
import io.caxton.v1.NewQuestion;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates what a question asks. */
public final class NewQuestionChecks {
  public static final int TEXT_BYTES_MAX = 16 << 10;
  public static final int WORD_BYTES_MAX = 128;
  private static final int CHOICES_MAX = 32;
  private static final int NAME_CHARACTERS_MAX = 63;

  private NewQuestionChecks() {}

  public static void question(Checks checks, Path path, NewQuestion question) {
    text(checks, path, "text", question.getText(), TEXT_BYTES_MAX);
    checks.contentMax(path, "permits", question.getPermits(), TEXT_BYTES_MAX);
    checks.textMax(path, "to", question.getTo(), WORD_BYTES_MAX);
    checks.textMax(path, "escalate_to", question.getEscalateTo(), WORD_BYTES_MAX);
    checks.textMax(path, "default_answer", question.getDefaultAnswer(), TEXT_BYTES_MAX);
    checks.countMax(path, "choices", question.getChoicesCount(), CHOICES_MAX);
    question
        .getChoicesList()
        .forEach(choice -> text(checks, path, "choices", choice, WORD_BYTES_MAX));
    checks.countMax(path, "approvers", question.getApproversCount(), CHOICES_MAX);
    question
        .getApproversList()
        .forEach(name -> CommonChecks.identity(checks, path, "approvers", name));
    checks.countMax(path, "form", question.getFormCount(), CHOICES_MAX);
    for (int i = 0; i < question.getFormCount() && !checks.failed(); i++) {
      checks.name(
          path.in("form", i),
          "name",
          question.getForm(i).getName(),
          Characters.LABEL,
          NAME_CHARACTERS_MAX);
      checks.range(
          path.in("form", i),
          "type",
          question.getForm(i).getTypeValue(),
          0,
          FormType.FORM_TYPE_BOOLEAN_VALUE);
    }
    CommonChecks.queue(checks, path, "notice_queue", question.getNoticeQueue());
    times(checks, path, question);
  }

  private static void times(Checks checks, Path path, NewQuestion question) {
    CommonChecks.spanOrZero(checks, path, "within_millis", question.getWithinMillis());
    CommonChecks.spanOrZero(checks, path, "remind_every_millis", question.getRemindEveryMillis());
    CommonChecks.spanOrZero(
        checks, path, "escalate_after_millis", question.getEscalateAfterMillis());
    if (question.getEscalateTo().isEmpty() != (question.getEscalateAfterMillis() == 0)) {
      checks.fail(
          path,
          "escalate_to",
          Checks.shown(question.getEscalateTo()),
          "set both escalate_to and escalate_after_millis, or neither");
    }
    String fallback = question.getDefaultAnswer();
    if (!fallback.isEmpty()
        && (question.getWithinMillis() == 0 || choice(question, fallback).isEmpty())) {
      checks.fail(
          path,
          "default_answer",
          Checks.shown(fallback),
          "it needs within_millis, and must be one of the choices");
    }
  }

  public static void text(Checks checks, Path path, String name, String text, int bytesMax) {
    if (text.isEmpty()) {
      checks.fail(path, name, "empty", "it must not be");
    }
    checks.contentMax(path, name, text, bytesMax);
  }

  /** As the question spells it; empty if it is none of its choices. */
  public static Optional<String> choice(NewQuestion question, String answer) {
    if (question.getChoicesCount() == 0 || question.getChoicesList().contains(answer)) {
      return Optional.of(answer);
    }
    // Only ASCII is folded: what other letters are alike differs between versions of Java.
    Pattern alike = Pattern.compile(answer.trim(), Pattern.LITERAL | Pattern.CASE_INSENSITIVE);
    return question.getChoicesList().stream().filter(alike.asMatchPredicate()).findFirst();
  }
}
