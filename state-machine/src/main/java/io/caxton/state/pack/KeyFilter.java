package io.caxton.state.pack;

import io.caxton.state.hash.Hash64;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A Bloom filter of keys: what it does not know is not there. All bits of a key lie in one block of
 * 64 bytes, which costs one look at the memory. Immutable once it is filled.
 */
public final class KeyFilter {
  static final int BLOCK_LONGS = 8;

  // Then one of about two thousand keys that are not there is looked for in vain.
  private static final int KEYS_IN_BLOCK = 32;
  private static final int BITS_OF_KEY = 7;
  private static final int BIT_NUMBER_BITS = 9;
  private static final int DIGITS_MAX = 18;
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private final long[] words;
  private final int blocks;

  KeyFilter(long[] words) {
    this.words = words;
    this.blocks = words.length / BLOCK_LONGS;
  }

  static KeyFilter forKeys(int keys) {
    return new KeyFilter(new long[(keys / KEYS_IN_BLOCK + 1) * BLOCK_LONGS]);
  }

  static KeyFilter read(PackFile file, long at, int blocks) {
    long[] words = new long[blocks * BLOCK_LONGS];
    ByteBuffer.wrap(file.copy(at, words.length * Long.BYTES)).asLongBuffer().get(words);
    return new KeyFilter(words);
  }

  /** Returns the number of blocks. */
  int writeTo(PackOutput out) throws IOException, InterruptedException {
    for (long word : words) {
      out.writeLong(word);
    }
    return blocks;
  }

  public static long hash(byte[] key) {
    return Hash64.ofAscii(key, 0, key.length, 0);
  }

  /**
   * The first number in a key, or 0. Ids mostly count up, those of the cluster always: one above
   * all numbers on disk is known to be new without a look at any filter.
   */
  public static long number(String key) {
    long number = 0;
    int digits = 0;
    for (int i = 0; i < key.length() && digits < DIGITS_MAX; i++) {
      char c = key.charAt(i);
      if (c >= '0' && c <= '9') {
        number = number * 10 + (c - '0');
        digits++;
      } else if (digits > 0) {
        break;
      }
    }
    return number;
  }

  void add(long hash) {
    int block = block(hash);
    long bits = hash * SPREAD;
    for (int i = 0; i < BITS_OF_KEY; i++, bits >>>= BIT_NUMBER_BITS) {
      words[block + ((int) bits >>> 6 & BLOCK_LONGS - 1)] |= 1L << bits;
    }
  }

  /** Without a branch, so that the processor waits for the blocks of several filters at once. */
  boolean mayHave(long hash) {
    int block = block(hash);
    long bits = hash * SPREAD;
    long all = 1;
    for (int i = 0; i < BITS_OF_KEY; i++, bits >>>= BIT_NUMBER_BITS) {
      all &= words[block + ((int) bits >>> 6 & BLOCK_LONGS - 1)] >>> bits;
    }
    return all != 0;
  }

  private int block(long hash) {
    return (int) (((hash >>> 32) * blocks) >>> 32) * BLOCK_LONGS;
  }
}
