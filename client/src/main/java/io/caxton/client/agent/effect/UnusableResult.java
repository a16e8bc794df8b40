package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;

/** The code of a step or effect succeeded, but its result cannot be stored. */
public final class UnusableResult extends RuntimeException {
  /** Begins the failure of such an entry, whose result has what could be kept. */
  static final String PREFIX = "the call was made, but its result is unusable: ";

  private static final long serialVersionUID = 1;

  final ByteString kept;

  public UnusableResult(String problem, Object value) {
    super(Results.shortened(PREFIX + problem));
    // The prefix keeps this from being decoded as the result.
    ByteString printed = ByteString.copyFromUtf8("not JSON: ").concat(print(value));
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
