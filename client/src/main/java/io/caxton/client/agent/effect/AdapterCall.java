package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import java.util.List;
import java.util.Optional;

/** A call made for a framework, which must see the same exceptions in every replay. */
public interface AdapterCall extends EffectCall<ByteString> {
  /** Returns the bytes to store with a failed try. */
  ByteString encodeFailure(Exception thrown);

  /** Returns the exception of the last try. The bytes are empty if none were stored. */
  Optional<RuntimeException> decodeFailure(ByteString stored);

  /** Whether a model's response has asked for this call, whatever has happened since. */
  default boolean isPredetermined() {
    return false;
  }

  /** Whether the exception shows that the call was never made, whatever its causes are. */
  boolean neverStarted(Exception thrown);

  /** Whether the exception is a response to the request, so that another try is pointless. */
  boolean isRejection(Exception thrown);

  /**
   * Whether a later result was based on this call's failure. If so, a redrive keeps the failure.
   */
  boolean reactsToFailure(ByteString laterResult);

  /**
   * Whether this call's result made the handler fail with these exceptions and must be discarded.
   */
  boolean resultCaused(List<Throwable> failure);
}
