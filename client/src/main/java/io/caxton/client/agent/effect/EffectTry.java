package io.caxton.client.agent.effect;

import static io.caxton.v1.EffectState.EFFECT_STATE_DONE;
import static io.caxton.v1.EffectState.EFFECT_STATE_FAILED;
import static io.caxton.v1.EffectState.EFFECT_STATE_UNKNOWN;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectCall;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RunItem;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One try of an effect, as its code sees it and as its end is recorded. */
record EffectTry(Operation operation, int number, Map<List<String>, Charge> used)
    implements EffectCall.Try {
  EffectTry(Operation operation, int number) {
    this(operation, number, new ConcurrentHashMap<>());
  }

  @Override
  public String idempotencyKey() {
    return operation.scope.live.history.runId + '/' + operation.key;
  }

  @Override
  public void spent(Charge charge) {
    used.merge(
        List.of(charge.getKey(), charge.getUnit()),
        charge,
        (sum, more) -> sum.toBuilder().setAmount(sum.getAmount() + more.getAmount()).build());
  }

  /** Charges only what the code has reported. */
  void refund(List<Charge> reserved) {
    reserved.forEach(charge -> spent(charge.toBuilder().clearAmount().build()));
  }

  void end(EffectState state, EndEffect.Builder end) {
    Results.write(
        operation,
        RunItem.newBuilder()
            .setEnd(end.setNumber(number).setState(state).addAllSpent(used.values())));
  }

  /** A failure without a message is not counted, so the call can run again. */
  void endUncounted() {
    end(EFFECT_STATE_FAILED, EndEffect.newBuilder());
  }

  void endUnknown(boolean turnedAway) {
    end(EFFECT_STATE_UNKNOWN, EndEffect.newBuilder().setCostKnown(turnedAway));
  }

  void endUnusable(UnusableResult unusable) {
    end(
        EFFECT_STATE_UNKNOWN,
        EndEffect.newBuilder()
            .setFailure(unusable.getMessage())
            .setResult(unusable.kept)
            .setCostKnown(true));
  }

  /** Returns the result as it is stored. */
  ByteString endDone(ByteString result, String settled) {
    ByteString stored = Results.store(operation.scope.live, result);
    try {
      end(EFFECT_STATE_DONE, EndEffect.newBuilder().setResult(stored).setSettled(settled));
      return stored;
    } catch (CaxtonException rejected) {
      throw rejected.reason() == ErrorReason.INVALID_ARGUMENT
              && stored.size() > Results.SMALL_BYTES_MAX
          ? Results.tooLarge(result, Results.SMALL_BYTES_MAX)
          : rejected;
    }
  }
}
