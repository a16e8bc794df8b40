package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/** Derives the bytes of an item from its number, so that verifying them needs no stored copy. */
final class Contents {
  static final int BYTES_MAX = 8 << 10;
  private static final int OFFSETS = 1_000_003;
  private static final byte[] NOISE = new byte[OFFSETS + BYTES_MAX];

  static {
    new Random(1).nextBytes(NOISE);
  }

  private Contents() {}

  static ByteString of(int number, int bytes) {
    int offset = Math.floorMod((long) number * BYTES_MAX, OFFSETS);
    byte[] content = Arrays.copyOfRange(NOISE, offset, offset + bytes);
    ByteBuffer.wrap(content).putInt(number);
    return ByteString.copyFrom(content);
  }

  /** Returns the number that the content was derived from, after verifying all of its bytes. */
  static int number(ByteString content, int bytes) {
    verify(content.size() == bytes, "an item has %d bytes instead of %d", content.size(), bytes);
    int number = content.asReadOnlyByteBuffer().getInt();
    verify(content.equals(of(number, bytes)), "the content of item %d has changed", number);
    return number;
  }

  /** A unique id. Like random ids, these do not sort in the order of their creation. */
  static String id(int number) {
    return "item-" + Integer.toHexString(number * 0x9E3779B1);
  }
}
