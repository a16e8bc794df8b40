package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.v1.RecordedEffect;
import java.util.Optional;

/** The code of a step or effect succeeded, but its result cannot be stored. */
public final class UnusableResult extends RuntimeException {
  /** Begins the failure of such an entry, whose result has what could be kept. */
  static final String PREFIX = "the call was made, but its result is unusable: ";

  private static final long serialVersionUID = 1;

  final ByteString kept;

  /** The code of a step or effect that can use what an earlier version of it has kept. */
  public interface Reader {
    /** Returns the result, if the kept bytes are now usable. */
    Optional<ByteString> recover(ByteString kept);

    /** Returns the problem if a person's note cannot be decoded as the result. */
    Optional<UnusableResult> rejectNote(ByteString note);
  }

  static Optional<ByteString> recover(Object code, RecordedEffect entry) {
    return entry.getFailure().startsWith(PREFIX) && code instanceof Reader reader
        ? reader.recover(entry.getResult())
        : Optional.empty();
  }

  public UnusableResult(String problem, Object value) {
    this(problem, value, Optional.empty());
  }

  public UnusableResult(String problem, Object value, Optional<ByteString> encoded) {
    super(Results.shortened(PREFIX + problem));
    // The prefix keeps the text from being decoded as the result.
    ByteString printed =
        encoded.orElseGet(() -> ByteString.copyFromUtf8("not JSON: ").concat(print(value)));
    kept = printed.substring(0, Math.min(printed.size(), Results.SMALL_BYTES_MAX));
  }

  private static ByteString print(Object value) {
    try {
      return value instanceof ByteString bytes
          ? bytes
          : ByteString.copyFromUtf8(String.valueOf(value));
    } catch (RuntimeException | StackOverflowError unprintable) {
      return ByteString.EMPTY;
    }
  }
}
