package io.caxton.state.question;

import static io.caxton.state.check.NewQuestionChecks.TEXT_BYTES_MAX;
import static io.caxton.state.check.NewQuestionChecks.WORD_BYTES_MAX;
import static io.caxton.state.check.NewQuestionChecks.choice;
import static io.caxton.state.check.NewQuestionChecks.question;
import static io.caxton.state.check.NewQuestionChecks.text;

import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.result.Refusals;
import io.caxton.text.Envelope;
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
import java.util.stream.Collectors;

/** Validates the requests that ask and answer questions. */
public final class QuestionChecks {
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
    checks.contentMax(Path.ROOT, "answer", request.getAnswer(), TEXT_BYTES_MAX);
    checks.contentMax(Path.ROOT, "note", request.getNote(), TEXT_BYTES_MAX);
    checks.textMax(Path.ROOT, "by", request.getBy(), WORD_BYTES_MAX);
    CommonChecks.labels(checks, Path.ROOT, "values", request.getValuesList());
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
                  + Checks.shown(
                      Envelope.is(question.getAnswer())
                          ? Envelope.shown(question.getAnswer())
                          : question.getAnswer());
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
