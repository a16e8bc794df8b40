package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.Operation;
import io.caxton.client.agent.effect.Results;
import io.caxton.client.codec.Codec;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import java.lang.reflect.Type;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Runs steps and effects through a codec. The first pass decodes the recorded bytes, as a replay
 * does.
 */
@SuppressWarnings("TypeParameterUnusedInFormals") // DurableRun holds the Class or TypeRef of T.
record TypedCalls(LiveRun run, Codec codec, String prefix) {
  <T> T step(String key, Type type, StepPolicy policy, Callable<T> body) {
    return HandlerExit.guard(
        run,
        () ->
            stepResult(
                run.calls()
                    .step(prefix + key, policy.policy, encoded(key, type, one -> body.call())),
                type));
  }

  <T> Pending<T> startStep(String key, Type type, StepPolicy policy, Callable<T> body) {
    Operation started =
        HandlerExit.guard(
            run,
            () ->
                run.calls()
                    .startStep(
                        prefix + key, policy.policy, encoded(key, type, one -> body.call())));
    return new Pending<>(run, started, entry -> stepResult(entry, type));
  }

  <T> T effect(String key, Type type, EffectPolicy policy, EffectCall<T> call) {
    return HandlerExit.guard(
        run,
        () ->
            effectResult(
                prefix + key,
                run.effect(prefix + key, checked(policy), encoded(key, type, call)),
                type));
  }

  <T> Pending<T> startEffect(String key, Type type, EffectPolicy policy, EffectCall<T> call) {
    Operation started =
        HandlerExit.guard(
            run,
            () -> run.calls().startEffect(prefix + key, checked(policy), encoded(key, type, call)));
    return new Pending<>(
        run, started, entry -> effectResult(entry.getKey(), entry.getResult(), type));
  }

  RecordedEffect value(String key, Supplier<String> fresh) {
    return HandlerExit.guard(run, () -> run.calls().value(prefix + key, fresh));
  }

  private EffectPolicy checked(EffectPolicy policy) {
    if (policy.says()) {
      throw run.fail(
          new FinalFailure(
              "EffectPolicy.saying() would stream the encoded result. Call run.say inside the"
                  + " effect instead"));
    }
    return policy;
  }

  private EncodedCall encoded(String key, Type type, EffectCall<?> code) {
    return new EncodedCall(run, codec, prefix + key, type, code);
  }

  private <T> T stepResult(RecordedEffect entry, Type type) {
    if (entry.getState() == EffectState.EFFECT_STATE_FAILED) {
      throw new StepFailed(entry.getKey(), entry.getFailure(), Results.details(entry));
    }
    try {
      return decode(entry.getKey(), entry.getResult(), type);
    } catch (FinalFailure incompatible) {
      throw run.fail(incompatible);
    }
  }

  @SuppressWarnings("unchecked") // T is String.
  private <T> T effectResult(String key, ByteString result, Type type) {
    try {
      return decode(key, result, type);
    } catch (FinalFailure incompatible) {
      if (type.equals(String.class)) {
        // An operator who settles an unknown outcome types plain text.
        return (T) result.toStringUtf8();
      }
      throw run.fail(incompatible);
    }
  }

  private <T> T decode(String key, ByteString result, Type type) {
    return Payloads.decode(codec, result, type, "the recorded result of '" + key + "'");
  }
}
