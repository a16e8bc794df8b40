package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.SegmentSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/** Rows on the heap, by id and by index key. Once it is sealed for a flush, it only loses rows. */
final class Memtable<V extends MessageLite> {
  /** The rows at one moment. Safe for any thread. */
  record View<V extends MessageLite>(
      Map<String, MemoryRow<V>> rows, IndexTree.Node<MemoryRow<V>> index, long liveBytes)
      implements SegmentSource {
    @Override
    public int live() {
      return rows.size();
    }

    @Override
    public Iterator<Entry> copyTo(Sink sink, int firstRow)
        throws IOException, InterruptedException {
      List<MemoryRow<V>> sorted = new ArrayList<>(rows.values());
      sorted.sort((a, b) -> Long.compare(a.sequence, b.sequence));
      int number = firstRow;
      for (MemoryRow<V> row : sorted) {
        row.numberInFile = number++;
        sink.add(row.bytes());
      }
      List<Entry> entries = new ArrayList<>(sorted.size());
      index.forEach(entry -> entries.add(new Entry(entry.key(), entry.value().numberInFile)));
      return entries.iterator();
    }
  }

  private final PersistentMap.Builder<String, MemoryRow<V>> rows =
      ExtensionsKt.<String, MemoryRow<V>>persistentHashMapOf().builder();
  private final IndexTree<MemoryRow<V>> index = new IndexTree<>();
  private final int messageBytes;
  // Null until it is sealed.
  private List<MemoryRow<V>> removedSinceSeal;
  private long sequence;
  private long heapBytes;
  private int parsedRows;

  Memtable(int messageBytes) {
    this.messageBytes = messageBytes;
  }

  MemoryRow<V> get(String id) {
    return isEmpty() ? null : rows.get(id);
  }

  IndexTree.Entry<MemoryRow<V>> ceiling(byte[] key) {
    return index.ceiling(key);
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  int size() {
    return rows.size();
  }

  int parsedRows() {
    return parsedRows;
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Returns the heap that the row takes. */
  long add(MemoryRow<V> row) {
    if (rows.put(row.id, row) != null) {
      throw new IllegalStateException("two rows have the id " + row.id);
    }
    row.sequence = sequence++;
    for (int i = 0; i < row.keys.size(); i++) {
      index.add(row.keys.get(i), row);
    }
    return count(row, 1);
  }

  /** Returns the heap that the row took. */
  long remove(MemoryRow<V> row) {
    rows.remove(row.id);
    for (int i = 0; i < row.keys.size(); i++) {
      index.remove(row.keys.get(i));
    }
    if (removedSinceSeal != null) {
      removedSinceSeal.add(row);
    }
    return count(row, -1);
  }

  private long count(MemoryRow<V> row, int sign) {
    long bytes = row.heapBytes(messageBytes);
    heapBytes += sign * bytes;
    parsedRows += row.isParsed() ? sign : 0;
    return bytes;
  }

  View<V> freeze() {
    return new View<>(rows.build(), index.freeze(), heapBytes);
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
