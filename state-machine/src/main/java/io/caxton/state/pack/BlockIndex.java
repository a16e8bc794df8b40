package io.caxton.state.pack;

import io.caxton.v1.PackedIndex;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/** Reads a {@link PackedIndex}. Only its filter and the first key of each block are on the heap. */
record BlockIndex(PackFile file, int size, ByteBuffer directory, KeyFilter filter)
    implements SortedIndex {
  static final int BLOCK_ENTRIES = 128;
  private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

  static BlockIndex open(PackFile file, PackedIndex index) {
    return new BlockIndex(
        file,
        index.getEntries(),
        ByteBuffer.wrap(file.copy(index.getBlocksAt(), index.getBlocksBytes())),
        KeyFilter.read(file, index.getFilterAt(), index.getFilterBlocks()));
  }

  BlockIndex through(PackFile reader) {
    return new BlockIndex(reader, size, directory, filter);
  }

  /** The position of the first zero byte, which ends the part that the filter covers, or -1. */
  static int partitionEnd(byte[] key) {
    for (int i = 0; i < key.length; i++) {
      if (key[i] == 0) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public boolean mayHave(OptionalLong filterHash) {
    return filterHash.isEmpty() || filter.mayHave(filterHash.getAsLong());
  }

  @Override
  public int row(int position) {
    return file.intAt(blockAt(position / BLOCK_ENTRIES) + intBytes(position % BLOCK_ENTRIES));
  }

  @Override
  public byte[] key(int position) {
    int block = position / BLOCK_ENTRIES;
    int entry = position % BLOCK_ENTRIES;
    int entries = Math.min(BLOCK_ENTRIES, size - block * BLOCK_ENTRIES);
    long afterRows = blockAt(block) + intBytes(entries);
    int shared = file.intAt(afterRows);
    int from = file.intAt(afterRows + intBytes(entry + 1));
    int length = file.intAt(afterRows + intBytes(entry + 2)) - from;
    PackFile.Slice suffix = file.read(afterRows + intBytes(entries + 2) + from, length);

    byte[] key = new byte[shared + length];
    System.arraycopy(directory.array(), firstKeyAt(block), key, 0, shared);
    System.arraycopy(suffix.array(), suffix.from(), key, shared, length);
    return key;
  }

  @Override
  public int ceiling(byte[] key) {
    int low = 0;
    int high = blocks();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order =
          Arrays.compareUnsigned(
              directory.array(), firstKeyAt(middle), firstKeyAt(middle + 1), key, 0, key.length);
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0
        ? 0
        : ceiling(key, (low - 1) * BLOCK_ENTRIES, Math.min(size, low * BLOCK_ENTRIES));
  }

  private int blocks() {
    return Math.ceilDiv(size, BLOCK_ENTRIES);
  }

  private long blockAt(int block) {
    return directory.getLong(block * SLOT_BYTES);
  }

  private int firstKeyAt(int block) {
    return blocks() * SLOT_BYTES
        + (block == 0 ? 0 : directory.getInt(block * SLOT_BYTES - Integer.BYTES));
  }

  private static long intBytes(int count) {
    return (long) count * Integer.BYTES;
  }
}
