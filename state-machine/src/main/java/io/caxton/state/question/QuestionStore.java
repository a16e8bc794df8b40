package io.caxton.state.question;

import io.caxton.state.check.NewQuestionChecks;
import io.caxton.state.conversation.OutcomeMail;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.Lineages;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.task.PlannedSubmits;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.wait.Waits;
import io.caxton.text.Envelope;
import io.caxton.v1.Label;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Performative;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.StoredRunOrBuilder;
import io.caxton.v1.Task;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The life of questions: asked, reminded of, escalated, ended once, forgotten. */
public final class QuestionStore {
  private static final long RETENTION_MILLIS = 604_800_000;

  /** How much of the hash of the permitted call appears in an id. */
  private static final int HASH_CHARACTERS = 8;

  private final Replica replica;
  private final Waits waits;
  private final OutcomeMail mail;
  private final SubmitTasks submits;
  final IndexedRows<Question> rows;
  private BiConsumer<Fleet, Question> onEnded = (fleet, question) -> {};

  public QuestionStore(Replica replica, Waits waits, OutcomeMail mail, SubmitTasks submits) {
    this.replica = replica;
    this.waits = waits;
    this.mail = mail;
    this.submits = submits;
    rows = new IndexedRows<>(replica, FleetTable.QUESTIONS, Question::getId);
  }

  /** Of what it permits, in hex; empty if that is nothing. */
  public static String sha256(NewQuestion question) {
    try {
      return question.getPermits().isEmpty()
          ? ""
          : HexFormat.of()
              .formatHex(
                  MessageDigest.getInstance("SHA-256")
                      .digest(
                          Envelope.identity(question.getPermits())
                              .getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  public void onEnded(BiConsumer<Fleet, Question> listener) {
    onEnded = listener;
  }

  public static String idInRun(String runId, String key, NewQuestion question) {
    String hash = sha256(question);
    return runId + '/' + key + (hash.isEmpty() ? "" : '/' + hash.substring(0, HASH_CHARACTERS));
  }

  /** The inverse of {@link #idInRun}. */
  public static String keyInRun(Question question) {
    int suffix = question.getPermitsSha256().isEmpty() ? 0 : HASH_CHARACTERS + 1;
    return question
        .getId()
        .substring(question.getRunId().length() + 1, question.getId().length() - suffix);
  }

  public static boolean isOpen(Question question) {
    return question.getState() == QuestionState.QUESTION_STATE_OPEN;
  }

  /** Null if there is none. */
  public Question get(Fleet fleet, String id) {
    return replica.work().read(rows.get(fleet, id));
  }

  /** One with a free id, what is asked, and who asks. */
  public Question ask(Fleet fleet, Question.Builder question) {
    Progress now = replica.progress();
    question
        .setState(QuestionState.QUESTION_STATE_OPEN)
        .setDebtor(question.getAsked().getTo())
        .setPermitsSha256(sha256(question.getAsked()))
        .setAskedWallMillis(now.wallMillis())
        .setAskedBy(now.caller())
        .setOrder(now.nextOrder());
    Task asking = now.hasSafeguards() ? fleet.tasks().get(question.getSubject()) : null;
    // A cap outlives its task, whose id another task may have taken.
    if (asking != null
        && (question.getCap().isEmpty()
            || asking.getCapsList().stream()
                .anyMatch(cap -> question.getCap().startsWith(cap.getKey() + ' ')))) {
      question.setLineage(Lineages.in(fleet).below(asking));
    }
    notice(fleet, question, "asked");
    return putOpen(fleet, question);
  }

  /** Replaces the run's closed question with this id, if there is one. */
  public Question askInRun(Fleet fleet, StoredRunOrBuilder run, String id, NewQuestion asked) {
    return ask(
        fleet,
        Question.newBuilder()
            .setId(id)
            .setAsked(asked)
            .setRunId(run.getId())
            .setSubject(run.getSubject()));
  }

  private Question putOpen(Fleet fleet, Question.Builder question) {
    NewQuestion asked = question.getAsked();
    long next =
        LongStream.of(
                asked.getWithinMillis(),
                asked.getRemindEveryMillis() * (question.getReminders() + 1),
                question.getEscalatedWallMillis() == 0 ? asked.getEscalateAfterMillis() : 0)
            .filter(after -> after != 0)
            .map(after -> question.getAskedWallMillis() + after)
            .min()
            .orElse(0);
    return rows.put(fleet, question.setDueWallMillis(next).build());
  }

  void end(Fleet fleet, Question.Builder question, QuestionState how) {
    Progress now = replica.progress();
    rows.put(
        fleet,
        question
            .setState(how)
            .setEndedPosition(now.position())
            .setEndedWallMillis(now.wallMillis())
            .setDueWallMillis(now.wallMillis() + RETENTION_MILLIS)
            .build());
    waits.wake(fleet, "question " + question.getId());
    onEnded.accept(fleet, question.build());
    mail.sendAnswer(
        fleet,
        question.getAnswerTo(),
        how == QuestionState.QUESTION_STATE_ANSWERED
            ? Performative.PERFORMATIVE_INFORM
            : Performative.PERFORMATIVE_TIMEOUT,
        question.getId(),
        question.getAnswerBytes());
  }

  /**
   * Withdraws the questions of a run that has ended. Returns the id from which to continue if the
   * work limit stopped it.
   */
  public String withdrawAll(Fleet fleet, String runId, String fromId) {
    byte[] prefix = RowKeys.ownedBy(runId).build();
    DiskTable<Question> table = fleet.table(FleetTable.QUESTIONS);
    if (table.cursor(prefix).isEmpty()) {
      return fromId;
    }
    Iterator<Question> asked =
        table
            .freeze()
            .scan(
                prefix, RowKeys.ownedBy(runId).text(fromId).build(), IndexKey.after(prefix), false)
            .iterator();
    String last = fromId;
    while (!replica.work().isExhausted() && asked.hasNext()) {
      last = withdraw(fleet, replica.work().read(asked.next())).getId();
    }
    return last;
  }

  /** Withdraws the question if it is open, and returns it as it is then. */
  public Question withdraw(Fleet fleet, Question question) {
    Question.Builder closed = question.toBuilder();
    if (isOpen(question)) {
      end(fleet, closed, QuestionState.QUESTION_STATE_WITHDRAWN);
    }
    return closed.build();
  }

  /** Deletes a question that no run waits for. */
  public void discard(Fleet fleet, Question question) {
    rows.remove(fleet, question);
  }

  /** Copies a closed question into a fork. */
  public void copy(Fleet fleet, Question closed, StoredRunOrBuilder fork) {
    String id = idInRun(fork.getId(), keyInRun(closed), closed.getAsked());
    if (get(fleet, id) == null) {
      rows.put(
          fleet,
          closed.toBuilder()
              .setId(id)
              .setRunId(fork.getId())
              .setSubject(fork.getSubject())
              .setOrder(replica.progress().nextOrder())
              .build());
    }
  }

  /** Its time has come. Reminders that an outage missed are one. */
  void due(Fleet fleet, Question row) {
    long now = replica.progress().wallMillis();
    long age = now - row.getAskedWallMillis();
    NewQuestion asked = row.getAsked();
    Question.Builder question = row.toBuilder();
    if (!isOpen(row)) {
      if (fleet.table(FleetTable.RUNS).contains(row.getRunId())) {
        rows.put(fleet, question.setDueWallMillis(now + RETENTION_MILLIS).build());
      } else {
        rows.remove(fleet, row);
      }
    } else if (replica.progress().restoreTerms().getPaused()) {
      // The answer that the backup lacks may be about to be given again.
      rows.put(fleet, question.setDueWallMillis(now + Progress.PAUSED_LOOK_MILLIS).build());
    } else if (isOver(asked.getWithinMillis(), age)) {
      end(
          fleet,
          question.setAnswer(NewQuestionChecks.choice(asked, asked.getDefaultAnswer()).orElse("")),
          QuestionState.QUESTION_STATE_EXPIRED);
    } else if (row.getEscalatedWallMillis() == 0 && isOver(asked.getEscalateAfterMillis(), age)) {
      notice(
          fleet,
          question.setEscalatedWallMillis(now).setDebtor(asked.getEscalateTo()),
          "escalated");
      putOpen(fleet, question);
    } else {
      Task last = row.getNoticeTaskId().isEmpty() ? null : fleet.tasks().get(row.getNoticeTaskId());
      if (last == null || TaskPhase.isFinished(last)) {
        notice(fleet, question, "reminder");
      }
      putOpen(fleet, question.setReminders(age / asked.getRemindEveryMillis()));
    }
  }

  private static boolean isOver(long millis, long age) {
    return millis != 0 && age >= millis;
  }

  /** A queue that is full or drains gets none; the question is listed all the same. */
  private void notice(Fleet fleet, Question.Builder question, String why) {
    if (question.getAsked().getNoticeQueue().isEmpty()) {
      return;
    }
    NewTask task =
        NewTask.newBuilder()
            .setId("notice-" + replica.progress().nextOrder())
            .setQueue(question.getAsked().getNoticeQueue())
            .setPayload(question.getAsked().getTextBytes())
            .addLabels(Label.newBuilder().setKey("notice").setValue(why))
            .addLabels(Label.newBuilder().setKey("question").setValue(question.getId()))
            .addLabels(Label.newBuilder().setKey("to").setValue(question.getDebtor()))
            .build();
    PlannedSubmits planned = new PlannedSubmits();
    if (submits.check(fleet, task, planned).isEmpty()) {
      if (question.hasLineage()) {
        submits.submitLinked(
            fleet, task, 0, row -> row.addAllCopiedFrom(question.getLineage().getAncestorsList()));
      } else {
        submits.submit(fleet, task, 0, planned);
      }
      question.setNoticeTaskId(task.getId());
    }
  }

  public Stream<Question> ofRun(Fleet fleet, String runId) {
    return rows.scan(fleet, RowKeys.ownedBy(runId));
  }
}
