package io.caxton.state.pack;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Where one packed row lies; nobody may change the array. */
public record RowBytes(byte[] array, int keyFrom, int keyBytes, int from, int length) {
  public String key() {
    return new String(array, keyFrom, keyBytes, StandardCharsets.UTF_8);
  }

  boolean isKey(byte[] key) {
    return Arrays.equals(array, keyFrom, keyFrom + keyBytes, key, 0, key.length);
  }

  /** Its size in a file. */
  public int storedBytes() {
    return storedBytes(keyBytes, length);
  }

  public static int storedBytes(int keyBytes, int length) {
    return PackSection.HEAD_BYTES + keyBytes + length;
  }

  /** For who keeps it longer than the array it lies in. */
  public RowBytes copy() {
    byte[] copy = Arrays.copyOfRange(array, from - keyBytes, from + length);
    System.arraycopy(array, keyFrom, copy, 0, keyBytes);
    return new RowBytes(copy, 0, keyBytes, keyBytes, length);
  }

  /** Of the row alone. */
  public byte[] toByteArray() {
    return Arrays.copyOfRange(array, from, from + length);
  }

  public <V> V parse(Parser<V> parser) {
    try {
      return parser.parseFrom(array, from, length);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("packed row " + key() + " cannot be read", e);
    }
  }
}
