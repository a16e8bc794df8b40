package io.caxton.state.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds an index key, or a prefix of one, whose bytes sort like its parts. Keys are stored, so a
 * released index never changes its tag or its parts.
 */
public final class IndexKey {
  private static final byte PARTITION_END = 0;
  private static final byte TEXT_END = 1;

  /** UTF-8 has no byte above 0xF4, so shifting frees the two separators without escaping. */
  private static final int TEXT_SHIFT = 2;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = new byte[40];
  private int length;

  private IndexKey() {}

  /**
   * @param tag an ASCII letter that names the index within its table
   */
  public static IndexKey of(char tag) {
    return new IndexKey().small(tag);
  }

  /** Sorts by code point. */
  public IndexKey text(String text) {
    return textPrefix(text).small(TEXT_END);
  }

  /** Matches every {@link #text} that starts with this one. */
  public IndexKey textPrefix(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    reserve(utf8.length);
    for (int i = 0; i < utf8.length; i++) {
      bytes[length + i] = (byte) (utf8[i] + TEXT_SHIFT);
    }
    length += utf8.length;
    return this;
  }

  /**
   * Ends the leading texts that lookups match exactly. A lookup that includes them skips the files
   * without such keys, using a Bloom filter.
   */
  public IndexKey partition() {
    return small(PARTITION_END);
  }

  /** Sorts as an unsigned number. */
  public IndexKey number(long number) {
    reserve(Long.BYTES);
    LONG.set(bytes, length, number);
    length += Long.BYTES;
    return this;
  }

  /** A number from 0 to 255. */
  public IndexKey small(int number) {
    reserve(1);
    bytes[length++] = (byte) number;
    return this;
  }

  private void reserve(int more) {
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * (length + more));
    }
  }

  public byte[] build() {
    return Arrays.copyOf(bytes, length);
  }

  /** The key of a timer. {@code tie} must be unique among the timers of this kind in all fleets. */
  public static byte[] timer(char tag, long at, long tie) {
    return of(tag).partition().number(at).number(tie).build();
  }

  /** One of the numbers that end a key; 0 is the last. */
  public static long numberFromEnd(byte[] key, int index) {
    return (long) LONG.get(key, key.length - (index + 1) * Long.BYTES);
  }

  /** The lowest key that sorts after every key with this prefix. */
  public static byte[] after(byte[] prefix) {
    int last = prefix.length - 1;
    while (prefix[last] == (byte) 0xFF) {
      last--;
    }
    byte[] after = Arrays.copyOf(prefix, last + 1);
    after[last]++;
    return after;
  }

  /** The same order as {@link Arrays#compareUnsigned}, which is slower for short keys. */
  static int compare(byte[] key, byte[] other) {
    int last = Math.min(key.length, other.length) - Long.BYTES;
    if (last < 0) {
      return Arrays.compareUnsigned(key, other);
    }
    for (int at = 0; ; at = Math.min(at + Long.BYTES, last)) {
      long word = (long) LONG.get(key, at);
      long otherWord = (long) LONG.get(other, at);
      if (word != otherWord) {
        return Long.compareUnsigned(word, otherWord);
      }
      if (at == last) {
        return key.length - other.length;
      }
    }
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
