package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.codec.Codec;
import io.caxton.client.store.References;
import java.lang.reflect.Type;
import java.util.function.Supplier;

/** Converts values to and from the bytes that the cluster stores. Void is stored as no bytes. */
@SuppressWarnings("TypeParameterUnusedInFormals") // Callers hold the Class or TypeRef of T.
final class Payloads {
  private static final int BYTES_MAX = 1 << 20;

  private Payloads() {}

  /** Throws a {@link FinalFailure} that begins with {@code what} if the value cannot be stored. */
  static ByteString encode(
      Codec codec, Object value, Type type, References references, String what) {
    if (type.equals(Void.class)) {
      return ByteString.EMPTY;
    }
    byte[] bytes;
    try {
      bytes = codec.encode(value, type);
    } catch (RuntimeException e) {
      throw new FinalFailure(what + " cannot be encoded: " + e.getMessage(), e);
    }
    if (bytes.length > BYTES_MAX && references.aboveBytes().isEmpty()) {
      throw new FinalFailure(
          what
              + " has "
              + bytes.length
              + " bytes, but the limit is "
              + BYTES_MAX
              + ". Use a smaller value, or configure an object store with ClientBuilder.store");
    }
    return ByteString.copyFrom(bytes);
  }

  /** Decodes a recorded result, which another version of the program may have written. */
  static <T> T decode(Codec codec, ByteString bytes, Type type, String what) {
    return decoding(type, what, () -> codec.decodeRecorded(bytes.toByteArray(), type));
  }

  /** Decodes an input or a signal, which is null only for Void. */
  static <T> T decodeInput(Codec codec, ByteString bytes, Type type, boolean lenient, String what) {
    T input =
        lenient
            ? decode(codec, bytes, type, what)
            : decoding(type, what, () -> codec.decode(bytes.toByteArray(), type));
    if (input == null && !type.equals(Void.class)) {
      throw new FinalFailure(what + " is null, but must be a " + type.getTypeName());
    }
    return input;
  }

  private static <T> T decoding(Type type, String what, Supplier<T> decode) {
    try {
      return type.equals(Void.class) ? null : decode.get();
    } catch (RuntimeException e) {
      throw new FinalFailure(what + " cannot be decoded: " + e.getMessage(), e);
    }
  }

  static Type typeOf(Object value) {
    if (value instanceof Enum<?> constant) {
      // The reader may declare the sealed interface, where another enum can have the same constant.
      for (Class<?> parent : constant.getDeclaringClass().getInterfaces()) {
        if (parent.isSealed()) {
          return parent;
        }
      }
    }
    return value == null ? Void.class : value.getClass();
  }
}
