package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.RowBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * A row of a memtable. It is parsed, encoded to save memory and garbage collection time, or in a
 * {@link RowSpill}.
 */
final class MemoryRow<V extends MessageLite> {
  private static final int ROW_OVERHEAD_BYTES = 150;
  private static final int KEY_OVERHEAD_BYTES = 44;

  // Null if the row is encoded.
  private final String id;
  final List<byte[]> keys;
  private final V message;
  // The id in UTF-8, followed by the row.
  private final byte[] encoded;
  private final Supplier<byte[]> spilled;
  private final int length;

  /** Its position in its memtable's current log; used only by the apply thread. */
  int numberInLog;

  /** Set by the thread that flushes the row, and read once that flush is installed. */
  int numberInFile;

  private MemoryRow(
      String id,
      List<byte[]> keys,
      V message,
      byte[] encoded,
      Supplier<byte[]> spilled,
      int length) {
    this.spilled = spilled;
    this.id = id;
    this.keys = keys;
    this.message = message;
    this.encoded = encoded;
    this.length = length;
  }

  static <V extends MessageLite> MemoryRow<V> parsed(String id, List<byte[]> keys, V row) {
    return new MemoryRow<>(id, keys, row, null, null, row.getSerializedSize());
  }

  static <V extends MessageLite> MemoryRow<V> encoded(String id, List<byte[]> keys, byte[] row) {
    return new MemoryRow<>(null, keys, null, join(id, row), null, row.length);
  }

  MemoryRow<V> spilled(Supplier<byte[]> reader) {
    return new MemoryRow<>(id(), keys, null, null, reader, length);
  }

  int length() {
    return length;
  }

  private static byte[] join(String id, byte[] row) {
    byte[] idBytes = id.getBytes(StandardCharsets.UTF_8);
    byte[] joined = Arrays.copyOf(idBytes, idBytes.length + row.length);
    System.arraycopy(row, 0, joined, idBytes.length, row.length);
    return joined;
  }

  String id() {
    return encoded == null ? id : bytes().key();
  }

  boolean isParsed() {
    return message != null;
  }

  V value(Parser<V> parser) {
    return isParsed() ? message : bytes().parse(parser);
  }

  RowBytes bytes() {
    byte[] array =
        isParsed() ? join(id, message.toByteArray()) : encoded != null ? encoded : spilled.get();
    return new RowBytes(array, 0, array.length - length, array.length - length, length);
  }

  int storedBytes() {
    return RowBytes.storedBytes(encoded == null ? idBytes() : encoded.length - length, length);
  }

  /** Runs for every write, so an ASCII id is not encoded. */
  private int idBytes() {
    for (int i = 0; i < id.length(); i++) {
      if (id.charAt(i) >= 0x80) {
        return id.getBytes(StandardCharsets.UTF_8).length;
      }
    }
    return id.length();
  }

  long heapBytes(int messageBytes) {
    long bytes =
        ROW_OVERHEAD_BYTES
            + (encoded == null ? (long) messageBytes + id.length() + length : encoded.length);
    for (int i = 0; i < keys.size(); i++) {
      bytes += KEY_OVERHEAD_BYTES + keys.get(i).length;
    }
    return bytes;
  }
}
