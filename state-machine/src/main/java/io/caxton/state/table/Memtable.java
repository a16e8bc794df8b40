package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.SegmentSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Rows on the heap, by id and by index key. Once it is sealed for a flush, it only loses rows. */
final class Memtable<V extends MessageLite> {
  /** The rows at one moment. Safe for any thread. */
  record View<V extends MessageLite>(
      RowLog.View<V> rows, IndexTree.Node<MemoryRow<V>> index, long liveBytes)
      implements SegmentSource {
    @Override
    public int live() {
      return rows.count() - rows.removals();
    }

    @Override
    public Iterator<Entry> copyTo(Sink sink, int firstRow)
        throws IOException, InterruptedException {
      // Rows are usually read in the order in which they were written.
      int number = firstRow;
      for (MemoryRow<V> row : rows.stream().toList()) {
        row.numberInFile = number++;
        sink.add(row.bytes());
      }
      List<Entry> entries = new ArrayList<>(live());
      index.forEach(entry -> entries.add(new Entry(entry.key(), entry.value().numberInFile)));
      return entries.iterator();
    }
  }

  /**
   * Removed rows stay in the log until they take this much heap plus half that of the live rows.
   */
  private static final int GARBAGE_BYTES_MIN = 256 << 10;

  private RowLog<V> rows = new RowLog<>(0);
  private final IndexTree<MemoryRow<V>> index = new IndexTree<>();
  private final int messageBytes;
  // Null until it is sealed.
  private List<MemoryRow<V>> removedSinceSeal;
  private long garbageBytes;
  private long heapBytes;
  private long storedBytes;
  private int parsedRows;
  // One bit for each index that has ever had a key here.
  private long tags;

  Memtable(int messageBytes) {
    this.messageBytes = messageBytes;
  }

  MemoryRow<V> get(String id) {
    return isEmpty() ? null : rows.get(id);
  }

  /** The entry with the lowest key that has this prefix, or null. */
  IndexTree.Entry<MemoryRow<V>> first(byte[] prefix) {
    IndexTree.Entry<MemoryRow<V>> entry =
        (tags & 1L << prefix[0]) == 0 ? null : index.ceiling(prefix);
    return entry != null && IndexKey.startsWith(entry.key(), prefix) ? entry : null;
  }

  boolean isEmpty() {
    return size() == 0;
  }

  int size() {
    return rows.live();
  }

  int parsedRows() {
    return parsedRows;
  }

  long storedBytes() {
    return storedBytes;
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Returns the heap that the row takes. */
  long add(String id, MemoryRow<V> row) {
    if (rows.isFull()) {
      dropGarbage();
    }
    rows.add(id, row);
    for (int i = 0; i < row.keys.size(); i++) {
      byte[] key = row.keys.get(i);
      index.add(key, row);
      tags |= 1L << key[0];
    }
    return count(row, 1);
  }

  /** Returns the heap that the row took. */
  long remove(MemoryRow<V> row) {
    rows.remove(row);
    for (int i = 0; i < row.keys.size(); i++) {
      index.remove(row.keys.get(i));
    }
    if (removedSinceSeal != null) {
      removedSinceSeal.add(row);
    }
    long bytes = count(row, -1);
    garbageBytes += bytes;
    if (garbageBytes > GARBAGE_BYTES_MIN + heapBytes / 2 || isEmpty()) {
      dropGarbage();
    }
    return bytes;
  }

  private void dropGarbage() {
    rows = rows.compacted();
    garbageBytes = 0;
  }

  private long count(MemoryRow<V> row, int sign) {
    long bytes = row.heapBytes(messageBytes);
    heapBytes += sign * bytes;
    storedBytes += (long) sign * row.storedBytes();
    parsedRows += row.isParsed() ? sign : 0;
    return bytes;
  }

  View<V> freeze() {
    return new View<>(rows.freeze(), index.freeze(), heapBytes);
  }

  /** Called again if the flush fails. */
  SegmentSource seal() {
    removedSinceSeal = new ArrayList<>();
    return freeze();
  }

  /** Repeats in the flushed segment the removals that happened while it was being written. */
  void catchUp(DiskSegment flushed) {
    removedSinceSeal.forEach(row -> flushed.remove(row.numberInFile, row.storedBytes()));
  }
}
