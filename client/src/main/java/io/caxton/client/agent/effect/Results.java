package io.caxton.client.agent.effect;

import static io.caxton.v1.EffectState.EFFECT_STATE_BEGUN;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.failure.Failure;
import io.caxton.text.Envelope;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** Stores and records the outcomes of steps and effects. */
public final class Results {
  /** What a cluster accepts at every feature level. */
  static final int SMALL_BYTES_MAX = 256 << 10;

  private static final int BYTES_MAX = 1 << 20;
  private static final int FAILURE_CHARACTERS_MAX = 340;
  private static final int STORE_TRIES_MAX = 30;

  private Results() {}

  /** Reads a failure from its entry alone, so that it is the same in every pass. */
  public static OperationFailed.Details details(RecordedEffect entry) {
    Failure failure = read(entry);
    return new OperationFailed.Details(
        failure.type(), failure.status(), failure.traceback(), failure.cause());
  }

  static Failure read(RecordedEffect entry) {
    return Failure.read(entry.getResult().toByteArray(), entry.getFailure());
  }

  /** Also replaces lone surrogates, as storing the text does. */
  static String shortened(String failure) {
    return ByteString.copyFromUtf8(Ascii.truncate(failure, FAILURE_CHARACTERS_MAX, ""))
        .toStringUtf8();
  }

  static RuntimeException explained(String key, RuntimeException thrown) {
    if (thrown instanceof CaxtonException capped && capped.reason() == ErrorReason.CAP_REACHED) {
      return new FinalFailure(capped.getMessage() + ". " + capped.advice(), capped);
    }
    return thrown instanceof CaxtonException rejected
            && rejected.reason() == ErrorReason.INVALID_ARGUMENT
        ? new FinalFailure("'" + key + "' was rejected: " + rejected.getMessage(), rejected)
        : thrown;
  }

  static RecordedEffect loaded(Invocation live, RecordedEffect entry) {
    return withResult(entry, live.references().load(entry.getResult()));
  }

  static RecordedEffect withResult(RecordedEffect entry, ByteString result) {
    return result.equals(entry.getResult()) ? entry : entry.toBuilder().setResult(result).build();
  }

  /** Returns what the cluster keeps of a result. */
  static ByteString store(Invocation live, ByteString given) {
    if (Envelope.is(given)) {
      throw new UnusableResult(
          "its result begins with 'caxton-encrypted', which is reserved", ByteString.EMPTY);
    }
    ByteString slim = slim(live, given);
    if (slim.size() > BYTES_MAX) {
      throw tooLarge(given, BYTES_MAX);
    }
    return slim;
  }

  static UnusableResult tooLarge(ByteString result, int bytesMax) {
    return new UnusableResult(
        "its result has "
            + result.size()
            + " bytes, and above "
            + bytesMax
            + " the client needs a store",
        result);
  }

  /** The call has been made, so its result is worth waiting for an object store that fails. */
  static ByteString slim(Invocation live, ByteString given) {
    for (int tries = 1; ; tries++) {
      try {
        return live.references().slim(given);
      } catch (UncheckedIOException notStored) {
        if (given.size() <= SMALL_BYTES_MAX && !live.references().isLookAlike(given)) {
          return given;
        }
        if (tries == STORE_TRIES_MAX || live.scheduler.isClosed()) {
          throw notStored;
        }
        Threads.await(1_000, live::interrupted, live.scheduler.closed);
      }
    }
  }

  /** Sends an intent or an outcome. The history then has the entry as the cluster has it. */
  static RunResult write(Operation operation, RunItem.Builder item) {
    Invocation live = operation.scope.live;
    item.setKey(operation.key);
    if (!item.hasEnd()) {
      synchronized (live.lock) {
        operation.placed = true;
        item.setOrigin(operation.origin);
      }
    }
    return live.holding(
        1,
        () -> {
          if (!item.hasBegin()) {
            // A replay skips a recorded operation, so what it said must be durable.
            live.output.written.join();
          }
          RunResult result = live.journal.send(item);
          if (result.getWaitsFor().isEmpty()) {
            RecordedEffect entry =
                asWritten(operation, item, result)
                    .orElseGet(() -> live.journal.read(List.of(operation.key)).getFirst());
            synchronized (live.lock) {
              live.scheduler.learn(entry);
            }
          }
          return result;
        });
  }

  /** Completes the response from the request, unless the cluster has another outcome. */
  private static Optional<RecordedEffect> asWritten(
      Operation operation, RunItem.Builder item, RunResult result) {
    RecordedEffect stored = result.getEffect();
    RecordedEffect.Builder entry =
        stored.toBuilder()
            .setKey(operation.key)
            .setKind(operation.kind)
            .setOrigin(operation.origin);
    if (result.getBegun()) {
      entry.setState(EFFECT_STATE_BEGUN).setTries(item.getBegin().getNumber());
    } else if (item.hasStep() && stored.getKey().isEmpty()) {
      RecordStep step = item.getStep();
      entry
          .setResult(step.getResult())
          .setFailure(step.getFailure())
          .setFailures(step.getFailure().isEmpty() ? 0 : 1);
    } else if (item.hasEnd() && (!History.isSettled(stored) || stored.getSettled().isEmpty())) {
      entry.setResult(item.getEnd().getResult());
    } else {
      return Optional.empty();
    }
    return Optional.of(entry.build());
  }
}
