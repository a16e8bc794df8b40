package io.caxton.state.question;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.result.Refusals;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FormField;
import io.caxton.v1.FormType;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.Refusal;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Questions and answers. */
public final class QuestionChecks {
  private static final int TEXT_BYTES_MAX = 16 << 10;
  private static final int WORD_BYTES_MAX = 128;
  private static final int CHOICES_MAX = 32;
  private static final int NAME_CHARACTERS_MAX = 63;
  private static final int SHOWN_MAX = 8;

  private QuestionChecks() {}

  static void check(Checks checks, AskQuestionRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.shortId(checks, "question_id", request.getQuestionId());
    CommonChecks.agentOrEmpty(checks, Path.ROOT, "answer_to", request.getAnswerTo());
    question(checks, Path.ROOT.in("question"), request.getQuestion());
  }

  static void check(Checks checks, AnswerQuestionRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.shortId(checks, "question_id", request.getQuestionId());
    checks.textMax(Path.ROOT, "answer", request.getAnswer(), TEXT_BYTES_MAX);
    checks.textMax(Path.ROOT, "note", request.getNote(), TEXT_BYTES_MAX);
    checks.textMax(Path.ROOT, "by", request.getBy(), WORD_BYTES_MAX);
    CommonChecks.labels(checks, Path.ROOT, "values", request.getValuesList());
  }

  public static void question(Checks checks, Path path, NewQuestion question) {
    text(checks, path, "text", question.getText(), TEXT_BYTES_MAX);
    checks.textMax(path, "permits", question.getPermits(), TEXT_BYTES_MAX);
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

  private static void text(Checks checks, Path path, String name, String text, int bytesMax) {
    if (text.isEmpty()) {
      checks.fail(path, name, "empty", "it must not be");
    }
    checks.textMax(path, name, text, bytesMax);
  }

  /** As the question spells it; empty if it is none of its choices. */
  static Optional<String> choice(NewQuestion question, String answer) {
    if (question.getChoicesCount() == 0 || question.getChoicesList().contains(answer)) {
      return Optional.of(answer);
    }
    // Only ASCII is folded: what other letters are alike differs between versions of Java.
    Pattern alike = Pattern.compile(answer.trim(), Pattern.LITERAL | Pattern.CASE_INSENSITIVE);
    return question.getChoicesList().stream().filter(alike.asMatchPredicate()).findFirst();
  }

  /** Empty if the answer is one that this question takes. */
  static Optional<Refusal> fit(Question question, AnswerQuestionRequest answer) {
    Checks checks = new Checks();
    NewQuestion asked = question.getAsked();
    if (asked.getFormCount() == 0) {
      text(checks, Path.ROOT, "answer", answer.getAnswer(), TEXT_BYTES_MAX);
    }
    if (choice(asked, answer.getAnswer()).isEmpty()) {
      checks.fail(
          Path.ROOT,
          "answer",
          Checks.shown(answer.getAnswer()),
          "it must be one of the choices: "
              + asked.getChoicesList().stream()
                  .limit(SHOWN_MAX)
                  .map(Checks::shown)
                  .collect(Collectors.joining(", ")));
    }
    if (!answer.getPermitsSha256().isEmpty()
        && !answer.getPermitsSha256().equals(question.getPermitsSha256())) {
      checks.fail(
          Path.ROOT,
          "permits_sha256",
          Checks.shown(answer.getPermitsSha256()),
          "the question is about another call: read it again");
    }
    Map<String, String> given = new TreeMap<>();
    answer.getValuesList().forEach(value -> given.put(value.getKey(), value.getValue()));
    asked.getFormList().forEach(field -> value(checks, field, given.get(field.getName())));
    asked.getFormList().forEach(field -> given.remove(field.getName()));
    given
        .keySet()
        .forEach(
            name ->
                checks.fail(
                    Path.ROOT.in("values"),
                    name,
                    "given",
                    "the question's form has no such field"));
    return checks.refusal();
  }

  private static void value(Checks checks, FormField field, String value) {
    Path path = Path.ROOT.in("values");
    if (value == null) {
      if (!field.getMayBeMissing()) {
        checks.fail(path, field.getName(), "not given", "it must be");
      }
    } else if (field.getType() == FormType.FORM_TYPE_NUMBER
        && !value.matches("-?[0-9]+(\\.[0-9]+)?")) {
      checks.fail(path, field.getName(), Checks.shown(value), "it must be a number such as 12.5");
    } else if (field.getType() == FormType.FORM_TYPE_BOOLEAN && !value.matches("true|false")) {
      checks.fail(path, field.getName(), Checks.shown(value), "it must be true or false");
    }
  }

  static Optional<Refusal> closed(Question question) {
    if (QuestionStore.isOpen(question)) {
      return Optional.empty();
    }
    String how =
        switch (question.getState()) {
          case QUESTION_STATE_ANSWERED ->
              "was answered first by "
                  + Checks.shown(question.getAnsweredBy())
                  + ": "
                  + Checks.shown(question.getAnswer());
          case QUESTION_STATE_EXPIRED -> "was not answered in time";
          default -> "was withdrawn: its work has ended";
        };
    return Optional.of(
        Refusals.of(
            ErrorReason.QUESTION_CLOSED,
            "question \"" + question.getId() + "\" " + how,
            "answered_by",
            question.getAnsweredBy(),
            "position",
            Long.toString(question.getEndedPosition()),
            "state",
            question.getState().name()));
  }
}
