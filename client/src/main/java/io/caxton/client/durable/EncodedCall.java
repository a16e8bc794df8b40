package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.effect.CapturedValues;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.UnusableResult;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.JsonCodec;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The code of a typed step or effect. A result that would change when read is kept for corrected
 * code.
 */
record EncodedCall(LiveRun run, Codec codec, String key, Type type, EffectCall<?> code)
    implements CapturedValues.Wrapper,
        Callable<ByteString>,
        EffectCall<ByteString>,
        UnusableResult.Reader {
  /** Calls a step, whose code takes no argument. */
  @Override
  public ByteString call() throws Exception {
    return call(null);
  }

  @Override
  public ByteString call(EffectCall.Try one) throws Exception {
    Object value = code.call(one);
    try {
      return encode(value);
    } catch (FinalFailure unstorable) {
      // The call has succeeded, so this must not be recorded as its failure.
      throw new UnusableResult(unstorable.getMessage(), value, keep(value));
    }
  }

  private ByteString encode(Object value) {
    return Payloads.encode(codec, value, type, run.references(), "the result of '" + key + "'");
  }

  private Optional<ByteString> keep(Object value) {
    if (!(codec instanceof JsonCodec)) {
      return Optional.empty();
    }
    try {
      ByteString json = ByteString.copyFrom(codec.encode(value, null));
      // If the JSON does not show what this type loses, only another type may read it.
      return Optional.of(fits(json) ? ByteString.copyFromUtf8(exclusion()).concat(json) : json);
    } catch (RuntimeException notJson) {
      return Optional.empty();
    }
  }

  private String exclusion() {
    return "not for " + type.getTypeName() + ": ";
  }

  @Override
  public Optional<ByteString> recover(ByteString kept) {
    String text = kept.toStringUtf8();
    return codec instanceof JsonCodec && !text.startsWith(exclusion())
        ? Optional.of(ByteString.copyFromUtf8(text.replaceFirst("^not for [^:]*: ", "")))
            .filter(this::fits)
        : Optional.empty();
  }

  @Override
  public Optional<UnusableResult> rejectNote(ByteString note) {
    try {
      // Plain text counts as a String.
      if (!type.equals(String.class)) {
        Payloads.decode(codec, note, type, "the note of the answer for '" + key + "'");
      }
      return Optional.empty();
    } catch (FinalFailure unfit) {
      return Optional.of(new UnusableResult(unfit.getMessage(), note, Optional.of(note)));
    }
  }

  private boolean fits(ByteString json) {
    try {
      return encode(Payloads.decode(codec, json, type, key)).equals(json);
    } catch (FinalFailure unfit) {
      return false;
    }
  }
}
