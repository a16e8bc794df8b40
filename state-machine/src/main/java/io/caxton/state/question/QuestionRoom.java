package io.caxton.state.question;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.newWork;

import io.caxton.state.check.NewQuestionChecks;
import io.caxton.state.conversation.OutcomeMail;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.text.Envelope;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AnswerQuestionResponse;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.AskQuestionResponse;
import io.caxton.v1.Command;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.List;
import java.util.Optional;

/** What the frame knows of questions. */
public final class QuestionRoom implements Room {
  public static final List<CommandKind<QuestionRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getAskQuestion, AskQuestionRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demands::of, Audit.NONE)
              .with(
                  QuestionChecks::check,
                  room ->
                      request ->
                          room.replica.inFleet(
                              request.getFleet(), fleet -> room.ask(fleet, request))),
          finishing(Command::getAnswerQuestion, AnswerQuestionRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("question_id"))
              .with(QuestionChecks::check, room -> room::answer));

  private final Replica replica;
  private final QuestionStore questions;

  public QuestionRoom(Replica replica, QuestionStore questions) {
    this.replica = replica;
    this.questions = questions;
  }

  private Reply ask(Fleet fleet, AskQuestionRequest request) {
    Question there = questions.get(fleet, request.getQuestionId());
    if (there == null) {
      Optional<Refusal> nobody = OutcomeMail.check(fleet, request.getAnswerTo());
      if (nobody.isPresent()) {
        return Refusals.reply(nobody.get());
      }
      questions.ask(
          fleet,
          Question.newBuilder()
              .setId(request.getQuestionId())
              .setAsked(request.getQuestion())
              .setAnswerTo(request.getAnswerTo()));
    } else if (!Envelope.identity(there.getAsked()).equals(Envelope.identity(request.getQuestion()))
        || !there.getAnswerTo().equals(request.getAnswerTo())) {
      return Refusals.reply(Refusals.taken("question", there.getId()));
    }
    return Reply.newBuilder()
        .setAskQuestion(AskQuestionResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  private Reply answer(AnswerQuestionRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Question question = questions.get(fleet, request.getQuestionId());
    if (question == null) {
      return Refusals.reply(
          Refusals.notFound(
              "question", Fleets.nameOf(request.getFleet()), request.getQuestionId()));
    }
    Progress now = replica.progress();
    String by = now.callerOr(request.getBy());
    if (!Approvers.mayAnswer(question, now.accessEnabled() ? now.caller() : by)) {
      return Refusals.reply(Approvers.denied(question, by));
    }
    if (isRepeat(question, request, by)) {
      return answered();
    }
    Optional<Refusal> refusal =
        QuestionChecks.closed(question).or(() -> QuestionChecks.fit(question, request));
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    questions.end(
        fleet,
        question.toBuilder()
            .setAnswer(
                NewQuestionChecks.choice(question.getAsked(), request.getAnswer()).orElseThrow())
            .addAllValues(Labels.sorted(request.getValuesList()))
            .setNote(request.getNote())
            .setAnsweredBy(by)
            .setAuthenticated(!now.caller().isEmpty())
            .setClaimedBy(claimedBy(request, by)),
        QuestionState.QUESTION_STATE_ANSWERED);
    return answered();
  }

  private static String claimedBy(AnswerQuestionRequest request, String by) {
    return request.getBy().equals(by) ? "" : request.getBy();
  }

  /** Anonymous answers are never repeats, because they may come from two people. */
  private boolean isRepeat(Question question, AnswerQuestionRequest request, String by) {
    return replica.progress().featureLevel() >= FeatureLevel.TIMING
        && question.getState() == QuestionState.QUESTION_STATE_ANSWERED
        && !by.isEmpty()
        && question.getAnsweredBy().equals(by)
        && question.getClaimedBy().equals(claimedBy(request, by))
        && QuestionChecks.fit(question, request).isEmpty()
        && NewQuestionChecks.choice(question.getAsked(), request.getAnswer())
            .map(Envelope::identity)
            .equals(Optional.of(Envelope.identity(question.getAnswer())))
        && question.getValuesList().equals(Labels.sorted(request.getValuesList()))
        && Envelope.identity(question.getNote()).equals(Envelope.identity(request.getNote()));
  }

  private Reply answered() {
    return Reply.newBuilder()
        .setAnswerQuestion(AnswerQuestionResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  @Override
  public void rebuild(Fleet fleet) {
    questions.rows.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return questions.rows.sweepFirst(questions::due);
  }
}
