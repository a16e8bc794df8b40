package io.caxton.state.check;

import com.google.protobuf.ByteString;
import io.caxton.state.result.Refusals;
import io.caxton.text.Envelope;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import java.util.Optional;

/**
 * Looks at fields and keeps the first that is wrong. A field's path is given as a prefix that ends
 * in a dot or is empty, and a name, so that nothing is joined while all is well.
 */
public final class Checks {
  public static final int ITEMS_MAX = 1_000;

  private static final int SHOWN_MAX = 64;

  private Optional<Refusal> refusal = Optional.empty();

  public Optional<Refusal> refusal() {
    return refusal;
  }

  public boolean failed() {
    return refusal.isPresent();
  }

  /** {@code is} says what is there, {@code must} what is allowed. */
  public void fail(Path path, String name, String is, String must) {
    if (refusal.isEmpty()) {
      String field = path + name;
      refusal =
          Optional.of(
              Refusals.of(ErrorReason.INVALID_ARGUMENT, field + " is " + is + "; " + must)
                  .toBuilder()
                  .setField(field)
                  .build());
    }
  }

  /** An unsigned 32-bit field. */
  public void range(Path path, String name, int value, long min, long max) {
    long unsigned = Integer.toUnsignedLong(value);
    if (unsigned < min || unsigned > max) {
      fail(path, name, Long.toString(unsigned), "it must be " + min + " to " + max);
    }
  }

  /** An unsigned 32-bit field that may be left out. */
  public void rangeOrZero(Path path, String name, int value, long min, long max) {
    if (value != 0) {
      range(path, name, value, min, max);
    }
  }

  /** An unsigned 64-bit field. */
  public void range(Path path, String name, long value, long min, long max) {
    if (value < min || value > max) {
      fail(path, name, Long.toUnsignedString(value), "it must be " + min + " to " + max);
    }
  }

  public void items(Path path, String name, int count) {
    if (count < 1 || count > ITEMS_MAX) {
      fail(path, name, count + " items long", "it must have 1 to " + ITEMS_MAX + " items");
    }
  }

  public void countMax(Path path, String name, int count, int max) {
    if (count > max) {
      fail(path, name, count + " items long", "it must have at most " + max + " items");
    }
  }

  public void bytesMax(Path path, String name, int bytes, int max) {
    if (bytes > max) {
      fail(path, name, bytes + " bytes long", "at most " + max + " bytes are allowed");
    }
  }

  /** A payload. Its envelope may be larger, so that encryption rejects nothing that would fit. */
  public void contentMax(Path path, String name, ByteString content, int max) {
    if (content.size() > max) {
      bytesMax(path, name, content.size(), Envelope.is(content) ? withEnvelope(max) : max);
    }
  }

  /** Text that a client may encrypt, and then also encodes as Base64. */
  public void contentMax(Path path, String name, String text, int max) {
    textMax(path, name, text, Envelope.is(text) ? withEnvelope(withEnvelope(max)) : max);
  }

  private static int withEnvelope(int bytes) {
    return bytes + bytes / 2 + 1_024;
  }

  /** Free text. */
  public void textMax(Path path, String name, String text, int bytesMax) {
    if (text.length() > bytesMax / 3) {
      bytesMax(path, name, utf8Bytes(text), bytesMax);
    }
  }

  /** 1 to {@code max} characters of {@code characters}. */
  public void name(Path path, String name, String value, Characters characters, int max) {
    if (value.isEmpty()) {
      fail(path, name, "empty", "it must have 1 to " + max + " characters from " + characters);
    } else {
      nameOrEmpty(path, name, value, characters, max);
    }
  }

  public void nameOrEmpty(Path path, String name, String value, Characters characters, int max) {
    if (value.length() > max) {
      fail(
          path,
          name,
          shown(value) + ", " + value.length() + " characters long",
          "at most " + max + " are allowed");
    } else if (!characters.haveAll(value)) {
      fail(path, name, shown(value), "only characters from " + characters + " are allowed");
    }
  }

  public static String shown(String value) {
    return value.length() <= SHOWN_MAX
        ? '"' + value + '"'
        : '"' + value.substring(0, SHOWN_MAX) + "\"…";
  }

  private static int utf8Bytes(String text) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      // A pair of surrogates takes four bytes: two for each half.
      bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
    }
    return bytes;
  }
}
