package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.group.GroupStore;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.wait.Waits;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.DiscardEffectResponse;
import io.caxton.v1.EffectState;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reopens an effect whose result is unusable. Nothing may depend on that result: a replay would
 * match later results, approvals and idempotency keys with different requests.
 */
record DiscardEffect(Replica replica, QuestionStore questions, GroupStore groups, RunStore runs) {
  static final String DISCARDED = "discarded";

  Reply apply(DiscardEffectRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    String subject = request.getSubject();
    InboxMessage message = fleet == null ? null : fleet.inbox().get(subject);
    Task task = fleet == null ? null : fleet.tasks().get(subject);
    if (message == null && task == null) {
      return Refusals.reply(
          Refusals.notFound(
              Waits.isMessage(subject) ? "message" : "task", request.getFleet(), subject));
    }
    long fence = request.getFence();
    if (task != null ? mayChange(task, fence) : mayChange(message, fence)) {
      return discard(fleet, task != null ? task.getRunId() : message.getRunId(), request.getKey());
    }
    return Refusals.reply(
        fence != 0
            ? Refusals.of(ErrorReason.LEASE_LOST, subject + " is not held with fence " + fence)
            : Refusals.of(
                ErrorReason.TASK_NOT_DEAD,
                subject + " is not a dead letter, so its results cannot be discarded"));
  }

  private static boolean mayChange(Task task, long fence) {
    return fence == 0
        ? TaskPhase.hasFailed(task)
        : TaskPhase.isGranted(task) && task.getFence() == fence;
  }

  private static boolean mayChange(InboxMessage message, long epoch) {
    return epoch == 0
        ? message.getDeadTick() != 0
        : message.getDeadTick() == 0 && message.getDeliveredEpoch() == epoch;
  }

  private Reply discard(Fleet fleet, String runId, String key) {
    RecordedEffect target = runs.effects.find(fleet, runId, key);
    if (target == null) {
      return Refusals.reply(Refusals.notFound("effect", fleet.name(), key));
    }
    if (!Entries.isCall(target)) {
      return rejected(key, "it is not an effect or a step");
    }
    if (!isDone(target) && !isFailed(target)) {
      return rejected(key, "its outcome is unknown");
    }
    List<RecordedEffect> outer = runs.effects.enclosing(fleet, runId, key);
    long since = target.getEndedPosition();

    Optional<String> dependent =
        later(fleet, target, outer)
            .filter(effect -> !isFailed(effect) || !Entries.isCall(effect))
            .map(effect -> "effect '" + effect.getKey() + "'")
            .findFirst()
            .or(
                () ->
                    questions
                        .ofRun(fleet, runId)
                        .filter(
                            question ->
                                QuestionStore.isOpen(question)
                                    || question.getEndedPosition() > since)
                        .map(question -> "question " + question.getId())
                        .findFirst())
            .or(
                () ->
                    groups
                        .ofRun(fleet, runId)
                        .filter(group -> !precedes(fleet, group, since))
                        .map(group -> "group " + group.getId())
                        .findFirst());
    if (dependent.isPresent()) {
      return rejected(key, dependent.get() + " may be based on its result");
    }
    DiscardEffectResponse.Builder response =
        DiscardEffectResponse.newBuilder().setApplied(replica.applied());
    // Enclosing effects that failed because of the result also get their tries back.
    Stream<RecordedEffect> enclosing =
        outer.stream().filter(DiscardEffect::isFailed).filter(Entries::isCall);
    for (RecordedEffect effect :
        Stream.concat(Stream.of(target), Stream.concat(later(fleet, target, outer), enclosing))
            .toList()) {
      runs.effects.rows.put(
          fleet,
          effect.toBuilder()
              .setState(EffectState.EFFECT_STATE_FAILED)
              .clearResult()
              .clearFailure()
              .clearFailures()
              .setSettled(DISCARDED)
              .build());
      response.addKeys(effect.getKey());
    }
    return Reply.newBuilder().setDiscardEffect(response).build();
  }

  /** The effects that began after the target ended, or that enclose it and have completed since. */
  private Stream<RecordedEffect> later(
      Fleet fleet, RecordedEffect target, List<RecordedEffect> outer) {
    long since = target.getEndedPosition();
    return runs.effects.matching(
        fleet,
        target.getRunId(),
        key ->
            outer.stream()
                .filter(effect -> effect.getIndex() == HistoryKeys.index(key))
                .findFirst()
                .map(effect -> isDone(effect) && effect.getEndedPosition() > since)
                .orElse(HistoryKeys.begunPosition(key) > since));
  }

  /** A group has no position. Its first task dates it, or else the effect that it was made in. */
  private boolean precedes(Fleet fleet, TaskGroup group, long position) {
    String key = group.getId().substring(group.getRunId().length() + 1);
    Task first = fleet.tasks().get(GroupStore.members(group).getFirst());
    return first != null
        ? first.getSubmittedPosition() <= position
        : runs.effects.enclosing(fleet, group.getRunId(), key).stream()
            .anyMatch(effect -> isDone(effect) && effect.getEndedPosition() <= position);
  }

  private static Reply rejected(String key, String why) {
    return Refusals.reply(
        Refusals.of(ErrorReason.IN_USE, "effect '" + key + "' cannot be discarded: " + why));
  }

  private static boolean isDone(RecordedEffect effect) {
    return effect.getState() == EffectState.EFFECT_STATE_DONE;
  }

  private static boolean isFailed(RecordedEffect effect) {
    return effect.getState() == EffectState.EFFECT_STATE_FAILED;
  }
}
