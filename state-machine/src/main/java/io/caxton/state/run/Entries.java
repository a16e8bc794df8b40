package io.caxton.state.run;

import io.caxton.state.result.Refusals;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RecordedEffectOrBuilder;
import io.caxton.v1.Refusal;
import io.caxton.v1.RunResult;
import io.caxton.v1.TaskOutcome;
import java.util.Locale;

/** Classifies the entries of a run's history, and turns them into results. */
final class Entries {
  /** Replies are stored for deduplication, so larger content is read separately. */
  static final int REPLY_BYTES_MAX = 1 << 10;

  private Entries() {}

  static boolean isSettled(RecordedEffectOrBuilder entry) {
    return entry.getState() == EffectState.EFFECT_STATE_DONE
        || entry.getState() == EffectState.EFFECT_STATE_FAILED;
  }

  static boolean isWaiting(RecordedEffectOrBuilder entry) {
    return entry.getState() == EffectState.EFFECT_STATE_WAITING;
  }

  /** Whether the handler produces the outcome. New code may turn one such kind into another. */
  static boolean isCall(RecordedEffect entry) {
    return entry.getKind() == EntryKind.ENTRY_KIND_EFFECT
        || entry.getKind() == EntryKind.ENTRY_KIND_STEP
        || entry.getKind() == EntryKind.ENTRY_KIND_VALUE;
  }

  /** Whether the SDK made the entry for its own purposes, such as a backoff. */
  static boolean isInternal(RecordedEffect entry) {
    return entry.getKey().startsWith("caxton-") || entry.getKey().contains("/caxton-");
  }

  /** A handler that uses other keys in each attempt inserts entries, but gets no further. */
  static boolean isProgress(RecordedEffect entry) {
    return (entry.getState() == EffectState.EFFECT_STATE_DONE || isWaiting(entry))
        && entry.getKind() != EntryKind.ENTRY_KIND_VALUE
        && entry.getOrigin().getInsertedAt() == 0
        && !isInternal(entry);
  }

  static boolean isJoin(RecordedEffect entry) {
    return entry.getKind() == EntryKind.ENTRY_KIND_ANY
        || entry.getKind() == EntryKind.ENTRY_KIND_ALL;
  }

  static String kindName(RecordedEffect entry) {
    return entry.getKind().name().substring("ENTRY_KIND_".length()).toLowerCase(Locale.ROOT);
  }

  static RecordedEffect.Builder withOutcome(RecordedEffect.Builder entry, TaskOutcome outcome) {
    return switch (outcome.getState()) {
      case TASK_STATE_COMPLETED ->
          entry.setState(EffectState.EFFECT_STATE_DONE).setResult(outcome.getResult());
      case TASK_STATE_DEAD ->
          entry.setState(EffectState.EFFECT_STATE_FAILED).setFailure(outcome.getFailure());
      case TASK_STATE_CANCELLED -> cancelled(entry).setErased(outcome.getErased());
      default -> entry.setState(EffectState.EFFECT_STATE_WAITING);
    };
  }

  static RecordedEffect.Builder withQuestion(RecordedEffect.Builder entry, Question question) {
    entry
        .setChildId(question.getId())
        .setQuestion(question.toBuilder().clearLineage())
        .clearCancelled()
        .clearFailure()
        .setEndedPosition(question.getEndedPosition())
        .setEndedWallMillis(question.getEndedWallMillis());
    return switch (question.getState()) {
      case QUESTION_STATE_OPEN -> entry.setState(EffectState.EFFECT_STATE_WAITING);
      case QUESTION_STATE_WITHDRAWN -> cancelled(entry);
      case QUESTION_STATE_EXPIRED ->
          entry
              .setState(EffectState.EFFECT_STATE_DONE)
              .setEndedWallMillis(
                  question.getAskedWallMillis() + question.getAsked().getWithinMillis());
      default -> entry.setState(EffectState.EFFECT_STATE_DONE);
    };
  }

  static RecordedEffect.Builder cancelled(RecordedEffect.Builder entry) {
    return entry
        .setState(EffectState.EFFECT_STATE_FAILED)
        .setCancelled(true)
        .setFailure("cancelled")
        .clearCleanup();
  }

  static RunResult.Builder reply(RecordedEffect entry) {
    return RunResult.newBuilder()
        .setChildId(entry.getChildId())
        .setEffect(within(REPLY_BYTES_MAX, entry));
  }

  static RecordedEffect within(int bytes, RecordedEffect entry) {
    return entry.getSerializedSize() <= bytes ? entry : withoutContent(entry);
  }

  static String waitsFor(RecordedEffect entry) {
    return kindName(entry)
        + ' '
        + switch (entry.getKind()) {
          case ENTRY_KIND_SIGNAL -> entry.getName();
          case ENTRY_KIND_CHILD, ENTRY_KIND_QUESTION -> entry.getChildId();
          default -> entry.getKey();
        };
  }

  static RecordedEffect withoutContent(RecordedEffect entry) {
    return entry.toBuilder()
        .setTruncated(true)
        .setResultBytes(entry.getResult().size())
        .clearResult()
        .clearQuestion()
        .clearCleanup()
        .clearMembers()
        .build();
  }

  static RunResult.Builder rejected(Refusal refusal) {
    return RunResult.newBuilder().setRefusal(refusal);
  }

  static RunResult.Builder otherKind(RecordedEffect entry) {
    return rejected(
        Refusals.of(
            ErrorReason.ALREADY_EXISTS,
            "this run recorded key '"
                + entry.getKey()
                + "' with the kind '"
                + kindName(entry)
                + "'; give a different operation a new key"));
  }
}
