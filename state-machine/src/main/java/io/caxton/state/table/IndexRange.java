package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.SortedIndex;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;

/**
 * Finds the first row among the index keys with one prefix, as the table changes. It remembers its
 * position in each file, so draining a queue passes each deleted entry once. Apply thread only.
 */
public final class IndexRange<V extends MessageLite> {
  private record Head(DiskSegment segment, int position, int row, byte[] key)
      implements Comparable<Head> {
    @Override
    public int compareTo(Head other) {
      return IndexKey.compare(key, other.key);
    }
  }

  private record Found<V extends MessageLite>(byte[] key, RowLocation<V> location) {}

  /** While skipping deleted entries, only one key in this many is read to find the range's end. */
  private static final int END_CHECK_INTERVAL = 16;

  private final DiskTable<V> table;
  private final byte[] prefix;
  private final PriorityQueue<Head> heads = new PriorityQueue<>(2);
  private long lastSegmentNumber;

  IndexRange(DiskTable<V> table, byte[] prefix) {
    this.table = table;
    this.prefix = prefix;
  }

  public boolean isEmpty() {
    return find() == null;
  }

  /** Null if the range is empty. Does not read the row. */
  public byte[] firstKey() {
    Found<V> found = find();
    return found == null ? null : found.key();
  }

  /** Null if the range is empty. */
  public V first() {
    return table.value(firstLocation());
  }

  /** The first row's id, without its content being read. The range must not be empty. */
  public String firstId() {
    return firstLocation().id();
  }

  /** The first row without parsing it. The range must not be empty. */
  public RowBytes firstBytes() {
    return find().location().bytes();
  }

  /** Removes the first row without parsing it. The range must not be empty. */
  public RowBytes removeFirst() {
    RowLocation<V> first = find().location();
    RowBytes row = first.bytes();
    table.remove(first);
    return row;
  }

  private RowLocation<V> firstLocation() {
    Found<V> found = find();
    return found == null ? null : table.remember(found.location());
  }

  private Found<V> find() {
    skipDeleted(prefix);
    Head head = heads.peek();
    Found<V> first =
        head == null
            ? null
            : new Found<>(head.key(), new RowLocation.OnDisk<V>(head.segment(), head.row()));
    List<Memtable<V>> memtables = table.layers().memtables;
    for (int i = 0; i < memtables.size(); i++) {
      IndexTree.Entry<MemoryRow<V>> entry = memtables.get(i).first(prefix);
      if (entry != null && (first == null || IndexKey.compare(entry.key(), first.key()) < 0)) {

        first =
            new Found<>(entry.key(), new RowLocation.InMemory<>(memtables.get(i), entry.value()));
      }
    }
    return first;
  }

  /** Moves to the first live entry on disk, and returns how many deleted ones it passed. */
  int skipDeleted(byte[] from) {
    int skipped = lastSegmentNumber == table.layers().lastSegmentNumber ? 0 : openNewSegments(from);
    for (Head head = heads.peek(); head != null; head = heads.peek()) {
      if (head.segment().isRetired()) {
        heads.remove();
      } else if (head.segment().hasGone(head.row())) {
        heads.remove();
        skipped += advance(head.segment(), head.position() + 1);
      } else {
        break;
      }
    }
    return skipped;
  }

  private int openNewSegments(byte[] from) {
    heads.removeIf(head -> head.segment().isRetired());
    OptionalLong filterHash = SortedIndex.filterHash(prefix);
    int skipped = 0;
    for (DiskSegment segment : table.layers().segments) {
      if (segment.number() > lastSegmentNumber
          && segment.hasIndex(prefix[0])
          && segment.index().mayHave(filterHash)) {
        skipped += advance(segment, segment.index().ceiling(from));
      }
    }
    lastSegmentNumber = table.layers().lastSegmentNumber;
    return skipped;
  }

  private int advance(DiskSegment segment, int from) {
    SortedIndex index = segment.index();
    int position = from;
    for (; position < index.size(); position++) {
      int row = index.row(position);
      boolean live = !segment.hasGone(row);
      if (live || position % END_CHECK_INTERVAL == 0) {
        byte[] key = index.key(position);
        if (!IndexKey.startsWith(key, prefix)) {
          break;
        }
        if (live) {
          heads.add(new Head(segment, position, row, key));
          break;
        }
      }
    }
    return position - from;
  }
}
