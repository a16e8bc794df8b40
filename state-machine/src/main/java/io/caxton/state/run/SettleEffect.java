package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EffectState;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Reply;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.SettleEffectResponse;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;

/** Records an operator's decision about an effect whose outcome is unknown. */
record SettleEffect(Replica replica, QuestionStore questions, RunStore runs) {
  Reply apply(SettleEffectRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    String subject = request.getSubject();
    InboxMessage message = fleet == null ? null : fleet.inbox().get(subject);
    Task task = fleet == null ? null : fleet.tasks().get(subject);
    String noun = Waits.isMessage(subject) ? "message" : "task";
    if (message == null && task == null) {
      return Refusals.reply(Refusals.notFound(noun, Fleets.nameOf(request.getFleet()), subject));
    }
    if (task != null && !task.getRedrivenTo().isEmpty()) {
      return Refusals.reply(
          Refusals.inUse(noun, subject, "was redriven as " + task.getRedrivenTo()));
    }
    if (task != null
        ? TaskPhase.isGranted(task)
        : message.getDeliveredEpoch() != 0 && message.getDeadTick() == 0) {
      return Refusals.reply(
          Refusals.inUse(noun, subject, "is running, so its handler settles its effects"));
    }
    RecordedEffect effect =
        runs.effects.find(
            fleet, task != null ? task.getRunId() : message.getRunId(), request.getKey());
    if (effect == null || effect.getState() != EffectState.EFFECT_STATE_UNKNOWN) {
      return Refusals.reply(
          Refusals.notFound("effect with an unknown outcome", fleet.name(), request.getKey()));
    }
    settle(fleet, effect, request);
    return Reply.newBuilder()
        .setSettleEffect(SettleEffectResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  private void settle(Fleet fleet, RecordedEffect effect, SettleEffectRequest request) {
    StoredRun.Builder run = runs.rows.get(fleet, effect.getRunId()).toBuilder();
    String by =
        replica.progress().callerOr(request.getBy().isEmpty() ? "an operator" : request.getBy());
    // A failure without a message is not counted, so the handler makes the call again.
    runs.effects.put(
        fleet,
        run,
        effect.toBuilder()
            .setState(
                request.getRetry()
                    ? EffectState.EFFECT_STATE_FAILED
                    : EffectState.EFFECT_STATE_DONE)
            .setResult(request.getResult())
            .clearFailure()
            .setSettled((request.getRetry() ? "repeated, says " : "done, says ") + by));
    runs.rows.put(fleet, run.build());
    String held = EffectStore.holdKey(effect);
    questions
        .ofRun(fleet, run.getId())
        .filter(question -> QuestionStore.keyInRun(question).equals(held))
        .forEach(question -> questions.withdraw(fleet, question));
  }
}
