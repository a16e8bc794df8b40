package io.caxton.state.pack;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.caxton.v1.PackedSection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * A growing set of row numbers. {@link #freeze} is cheap: what it gives is shared until one of its
 * parts changes. One thread marks, any reads a frozen one.
 */
public final class RowMarks {
  private static final int PART_BITS = 12;
  private static final int PART_WORDS = (1 << PART_BITS) / Long.SIZE;

  private long[][] parts = {};
  // Whether a part, and the array of them, belongs to a frozen one too.
  private boolean[] shared = {};
  private boolean partsShared;

  /** What was marked at a moment. */
  public record Frozen(long[][] parts) {
    public boolean has(int row) {
      return RowMarks.has(parts, row);
    }

    /** The marks of 64 rows. */
    long word(int number) {
      int part = number / PART_WORDS;
      return part < parts.length && parts[part] != null ? parts[part][number % PART_WORDS] : 0;
    }

    /** Whether all of the others are marked here, too. */
    boolean hasAll(Frozen others, int rows) {
      for (int i = 0; i <= rows / Long.SIZE; i++) {
        if ((others.word(i) & ~word(i)) != 0) {
          return false;
        }
      }
      return true;
    }

    /** Gives those that were marked since; by rising number. */
    void forEachSince(Frozen before, int rows, IntConsumer row) {
      for (int i = 0; i <= rows / Long.SIZE; i++) {
        for (long added = word(i) & ~before.word(i); added != 0; added &= added - 1) {
          row.accept(i * Long.SIZE + Long.numberOfTrailingZeros(added));
        }
      }
    }

    /** The marks of the first {@code rows} as lengths: so many without, so many with, and so on. */
    ByteString encode(int rows) {
      ByteString.Output bytes = ByteString.newOutput();
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      try {
        boolean marked = false;
        for (int from = 0; from < rows; marked = !marked) {
          int to = end(from, rows, marked);
          out.writeUInt32NoTag(to - from);
          from = to;
        }
        out.flush();
      } catch (IOException e) {
        throw new IllegalStateException("memory cannot be written", e);
      }
      return bytes.toByteString();
    }

    /** Scattered marks are stored as a bitmap, which bounds the size of a manifest. */
    PackedSection.Builder encodeShortest(int rows, PackedSection.Builder section) {
      int words = Math.ceilDiv(rows, Long.SIZE);
      long changes = 0;
      for (int i = 0; i < words; i++) {
        changes += Long.bitCount(word(i) ^ (word(i) >> 1));
      }
      if (changes < (long) words * Long.BYTES) {
        return section.setGone(encode(rows));
      }
      ByteBuffer bits = ByteBuffer.allocate(words * Long.BYTES);
      for (int i = 0; i < words; i++) {
        bits.putLong(word(i));
      }
      return section.setGoneBits(ByteString.copyFrom(bits.flip()));
    }

    /** The first row from this one on whose mark is another; {@code rows} if there is none. */
    private int end(int from, int rows, boolean marked) {
      int row = from;
      while (row < rows) {
        long others = (marked ? ~word(row / Long.SIZE) : word(row / Long.SIZE)) >>> row;
        if (others != 0) {
          return Math.min(rows, row + Long.numberOfTrailingZeros(others));
        }
        row = (row / Long.SIZE + 1) * Long.SIZE;
      }
      return rows;
    }
  }

  /** The rows that a manifest lists as gone. */
  public static RowMarks decode(PackedSection section) throws IOException {
    RowMarks marks = new RowMarks();
    ByteBuffer bits = section.getGoneBits().asReadOnlyByteBuffer();
    for (int first = 0; bits.hasRemaining(); first += Long.SIZE) {
      for (long word = bits.getLong(); word != 0; word &= word - 1) {
        marks.mark(first + Long.numberOfTrailingZeros(word));
      }
    }
    CodedInputStream in = section.getGone().newCodedInput();
    boolean marked = false;
    for (int row = 0; !in.isAtEnd(); marked = !marked) {
      int end = Math.addExact(row, in.readUInt32());
      for (; marked && row < end; row++) {
        marks.mark(row);
      }
      row = end;
    }
    return marks;
  }

  public void mark(int row) {
    int part = row >>> PART_BITS;
    if (part >= parts.length) {
      int length = Math.max(part + 1, parts.length * 2);
      parts = Arrays.copyOf(parts, length);
      shared = Arrays.copyOf(shared, length);
      partsShared = false;
    } else if (partsShared) {
      parts = parts.clone();
      partsShared = false;
    }
    if (parts[part] == null) {
      parts[part] = new long[PART_WORDS];
    } else if (shared[part]) {
      parts[part] = parts[part].clone();
    }
    shared[part] = false;
    parts[part][word(row)] |= 1L << row;
  }

  public boolean has(int row) {
    return has(parts, row);
  }

  int count() {
    int count = 0;
    for (long[] part : parts) {
      for (int i = 0; part != null && i < part.length; i++) {
        count += Long.bitCount(part[i]);
      }
    }
    return count;
  }

  public Frozen freeze() {
    Arrays.fill(shared, true);
    partsShared = true;
    return new Frozen(parts);
  }

  private static boolean has(long[][] parts, int row) {
    int part = row >>> PART_BITS;
    return part < parts.length && parts[part] != null && (parts[part][word(row)] & 1L << row) != 0;
  }

  private static int word(int row) {
    return (row & (1 << PART_BITS) - 1) / Long.SIZE;
  }
}
