package io.caxton.client.codec;

import java.lang.reflect.Type;

/**
 * Converts values to bytes and back. An implementation must be thread-safe, and must encode equal
 * values as equal bytes, because Caxton compares encoded inputs, approved calls and states.
 */
public interface Codec {
  /** Returns the default codec, which writes canonical JSON. */
  static JsonCodec json() {
    return JsonCodec.DEFAULT;
  }

  /**
   * Encodes a value, which may be null, of the given declared type.
   *
   * @throws IllegalArgumentException if the codec cannot represent the value
   */
  byte[] encode(Object value, Type type);

  /**
   * Decodes data of which nothing may be ignored, such as an input or an agent's state.
   *
   * @throws DecodeException if the bytes are not a valid value of the type
   */
  <T> T decode(byte[] bytes, Type type);

  /**
   * Decodes a result that another version of the program may have recorded. The JSON codec ignores
   * unknown fields here.
   *
   * @throws DecodeException if the bytes are not a valid value of the type
   */
  default <T> T decodeRecorded(byte[] bytes, Type type) {
    return decode(bytes, type);
  }
}
