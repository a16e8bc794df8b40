package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.Operation;
import io.caxton.client.agent.effect.Results;
import io.caxton.client.codec.Codec;
import io.caxton.v1.Compensation;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewTask;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Starts sleeps, signals, questions, children and joins, and decodes their outcomes. */
record TypedWaits(TaskContext task, LiveRun run, Codec codec, String prefix) {
  <P extends Pending<?>> P any(String key, List<P> members) {
    if (members.stream().allMatch(member -> member.blockedByOwnKey)) {
      members.forEach(Pending::requireAwaitable);
    }
    return members.get(
        HandlerExit.guard(run, () -> run.waits().any(prefix + key, started(members))));
  }

  void all(String key, List<Pending<?>> members) {
    members.forEach(Pending::requireAwaitable);
    HandlerExit.guardAction(run, () -> run.waits().all(prefix + key, started(members)));
  }

  Pending<?> cleanup(String key, NewTask.Builder cleanup) {
    Compensation.Builder compensation =
        Compensation.newBuilder()
            .setQueue(cleanup.getQueue())
            .setPayload(cleanup.getPayload())
            .addAllLabels(cleanup.getLabelsList())
            .setPriority(cleanup.getPriority())
            .setRetry(cleanup.getRetry())
            .setAttemptTimeoutMillis(cleanup.getAttemptTimeoutMillis());
    return remote(
        key,
        EntryKind.ENTRY_KIND_CLEANUP,
        RunItem.newBuilder().setCleanup(compensation),
        false,
        entry -> entry);
  }

  <O> Pending<O> child(
      String key,
      NewTask.Builder child,
      boolean detached,
      boolean wait,
      Function<ByteString, O> decode) {
    HeldKeys held = HeldKeys.of(task);
    if (wait) {
      held.passTo(child);
    }
    StartChild.Builder start =
        StartChild.newBuilder().setTask(run.trace().passTo(child.build())).setDetached(detached);
    Pending<O> pending =
        remote(
            key,
            EntryKind.ENTRY_KIND_CHILD,
            RunItem.newBuilder().setChild(start),
            wait,
            entry -> {
              if (entry.getState() == EffectState.EFFECT_STATE_FAILED) {
                throw childFailure(entry);
              }
              return decode.apply(entry.getResult());
            });
    pending.blockedByOwnKey = held.blocks(child);
    return pending;
  }

  /** An unknown outcome must not reach a model, which would make the call again. */
  private ChildFailed childFailure(RecordedEffect entry) {
    var failure = new ChildFailed(entry.getChildId(), entry.getFailure(), Results.details(entry));
    if (entry.getInDoubt()) {
      run.failInsideEffect(
          new FinalFailure(
              "child '"
                  + entry.getKey()
                  + "' failed with an unknown outcome, so its caller may have acted. Fix the cause,"
                  + " or use 'caxton effect settle' on "
                  + entry.getChildId()
                  + ", and resume this run: "
                  + entry.getFailure(),
              failure));
    }
    return failure;
  }

  Pending<Void> timer(String key, StartSleep.Builder sleep, boolean wait) {
    return remote(
        key, EntryKind.ENTRY_KIND_SLEEP, RunItem.newBuilder().setSleep(sleep), wait, entry -> null);
  }

  <T> Pending<T> receive(String key, String name, Type type, boolean wait) {
    return remote(
        key,
        EntryKind.ENTRY_KIND_SIGNAL,
        RunItem.newBuilder().setReceive(ReceiveSignal.newBuilder().setName(name)),
        wait,
        entry -> payload(entry, type));
  }

  /**
   * Unknown fields are ignored, so that the first pass and every replay accept the same signals.
   */
  @SuppressWarnings("TypeParameterUnusedInFormals") // Callers hold the Class or TypeRef of T.
  <T> T payload(RecordedEffect signal, Type type) {
    try {
      return Payloads.decodeInput(
          codec, signal.getResult(), type, true, "signal '" + signal.getName() + "'");
    } catch (FinalFailure undecodable) {
      throw new InvalidSignal(signal.getKey(), undecodable);
    }
  }

  Optional<RecordedEffect> receiveWithin(String key, String name, Duration timeout) {
    RunItem.Builder receive =
        RunItem.newBuilder()
            .setReceive(ReceiveSignal.newBuilder().setName(name).setTimeoutMillis(millis(timeout)));
    return remote(key, EntryKind.ENTRY_KIND_SIGNAL, receive, true, Optional::of)
        .get()
        .filter(entry -> !entry.getTimedOut());
  }

  Pending<QuestionAnswer> question(String key, Ask ask, boolean wait) {
    return remote(
        key,
        EntryKind.ENTRY_KIND_QUESTION,
        RunItem.newBuilder().setQuestion(ask.question),
        wait,
        entry -> QuestionAnswer.of(entry.getQuestion()));
  }

  private <T> Pending<T> remote(
      String key,
      EntryKind kind,
      RunItem.Builder action,
      boolean wait,
      Function<RecordedEffect, T> outcome) {
    return new Pending<>(
        run,
        HandlerExit.guard(run, () -> run.waits().start(prefix + key, kind, action.build(), wait)),
        outcome);
  }

  private static List<Operation> started(List<? extends Pending<?>> members) {
    return members.stream().map(member -> member.entry).toList();
  }

  /** Rounds up, so that no wait ends early. */
  static long millis(Duration duration) {
    return Math.max(0, duration.plusNanos(999_999).toMillis());
  }
}
