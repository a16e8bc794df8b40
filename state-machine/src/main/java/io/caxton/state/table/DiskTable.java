package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowMarks;
import io.caxton.state.pack.RowOrder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Rows by id, with ordered secondary indexes. Recent writes are on the heap, and each snapshot
 * moves them to an immutable file. A row is live in exactly one place: replacing or removing a row
 * in a file sets a bit, which also hides its index entries. No result depends on where a row is.
 *
 * <p>For the apply thread only; {@link #freeze} gives a view for any thread.
 */
public final class DiskTable<V extends MessageLite> implements StoredTable<String, V> {
  /** A lookup that passes this many deleted entries keeps its cursor for the next lookup. */
  private static final int SKIPS_TO_KEEP_CURSOR = 32;

  private static final int KEPT_CURSORS_MAX = 4_096;

  private final TableSchema<V> schema;
  private final TableContext context;
  private final TableLayers<V> layers;
  private final Optional<RowOrder> order;
  private final SequencedMap<ByteBuffer, IndexRange<V>> keptCursors =
      new LinkedHashMap<>(4, 0.75f, true);
  private final Map<Character, IndexRange<V>> wholeIndexes = new HashMap<>();
  private int size;
  private TableView<V> frozen;

  // The latest lookup, because a row that was read is usually written next. Null means absent.
  private String locatedId;
  private RowLocation<V> located;

  // Null if the rows own no bodies, so that removing a row need not read it.
  private final ToLongFunction<V> bodyBytes;
  private long bodyBytesAdded;

  public DiskTable(String fleet, TableSchema<V> schema, TableContext context) {
    this(fleet, schema, context, null);
  }

  public DiskTable(
      String fleet, TableSchema<V> schema, TableContext context, ToLongFunction<V> bodyBytes) {
    this.bodyBytes = bodyBytes;
    this.schema = schema;
    this.context = context;
    layers = new TableLayers<>(fleet, schema, context, this::changed);
    order = schema.newOrder();
  }

  public TableLayers<V> layers() {
    return layers;
  }

  /** The row, or null. */
  public V get(String id) {
    return value(locate(id));
  }

  public boolean contains(String id) {
    return locate(id) != null;
  }

  /** The serialized size of the row, which is not read for this; 0 if there is none. */
  public int rowBytes(String id) {
    RowLocation<V> at = locate(id);
    return at == null ? 0 : at.length();
  }

  /** Adds or replaces a row. */
  public void put(String id, V row) {
    put(id, row, schema.indexKeys().apply(row));
  }

  /** The same for a row whose index keys also depend on other rows. */
  public void put(String id, V row, List<byte[]> keys) {
    remove(id);
    insert(id, row, keys);
  }

  /**
   * Adds a row without searching the files for its id. The caller must know that the id is unused.
   */
  public void insert(String id, V row) {
    insert(id, row, schema.indexKeys().apply(row));
  }

  private void insert(String id, V row, List<byte[]> keys) {
    add(
        id,
        hasRoomForParsed()
            ? MemoryRow.parsed(id, keys, row)
            : MemoryRow.encoded(id, keys, row.toByteArray()));
  }

  /** The same for a row that is unlikely to be read soon. Returns the stored bytes. */
  public RowBytes putEncoded(String id, byte[] row, List<byte[]> keys) {
    remove(id);
    MemoryRow<V> stored = MemoryRow.encoded(id, keys, row);
    add(id, stored);
    return stored.bytes();
  }

  public boolean hasRoomForParsed() {
    return layers.parsed.size() + layers.resident.parsedRows() < context.limits.readyMessagesMax();
  }

  private void add(String id, MemoryRow<V> row) {
    if (bodyBytes != null) {
      bodyBytesAdded += bodyBytes.applyAsLong(row.value(schema.parser()));
    }
    if (!context.isLegacy() || fitsLegacyPack(row)) {
      MemoryRow<V> kept = context.spillIfFull(row);
      context.unsavedBytes += (kept.isParsed() ? layers.parsed : layers.encoded).add(id, kept);
    } else {
      layers.resident.add(id, row);
      layers.residentChanges.put(id, true, layers.resident.size());
    }
    size++;
    changed();
  }

  private boolean fitsLegacyPack(MemoryRow<V> row) {
    if (order.isEmpty() || row.isParsed() || !context.hasPacks()) {
      return false;
    }
    order.get().look(row.bytes());
    return order.get().fitsLegacy();
  }

  /** Returns whether the row existed. */
  public boolean remove(String id) {
    RowLocation<V> at = locate(id);
    if (at != null) {
      remove(at);
    }
    return at != null;
  }

  void remove(RowLocation<V> location) {
    if (bodyBytes != null) {
      bodyBytesAdded -= bodyBytes.applyAsLong(value(location));
    }
    switch (location) {
      case RowLocation.InMemory<V> at -> {
        long freed = at.memtable().remove(at.row());
        if (at.memtable() == layers.resident) {
          layers.residentChanges.removed(at.id(), layers.resident.size());
        } else {
          context.unsavedBytes -= freed;
        }
      }
      case RowLocation.OnDisk<V> at -> {
        at.segment().remove(at.row(), at.segment().section().keyAt(at.row()).storedBytes());
        if (at.segment().live() == 0) {
          layers.retire(at.segment());
        }
      }
    }
    size--;
    changed();
  }

  private void changed() {
    frozen = null;
    locatedId = null;
    located = null;
  }

  private RowLocation<V> locate(String id) {
    if (!id.equals(locatedId)) {
      located = RowLocation.find(layers, id);
      locatedId = id;
    }
    return located;
  }

  RowLocation<V> remember(RowLocation<V> found) {
    locatedId = found.id();
    located = found;
    return found;
  }

  V value(RowLocation<V> at) {
    return at == null ? null : at.value(schema.parser());
  }

  /** A cursor on the keys with this prefix, to be kept by a caller that often needs their first. */
  public IndexRange<V> range(byte[] prefix) {
    return new IndexRange<>(this, prefix);
  }

  /** The table's own cursor on a whole index. */
  public IndexRange<V> range(char tag) {
    return wholeIndexes.computeIfAbsent(tag, unseen -> range(IndexKey.of(unseen).build()));
  }

  /** The row with the lowest key that has this prefix, or null. Suits removing rows in a loop. */
  public V first(byte[] prefix) {
    return cursor(prefix).first();
  }

  /** The rows whose keys have this prefix, in key order. Later writes do not affect the stream. */
  public Stream<V> scan(byte[] prefix) {
    byte[] first = cursor(prefix).firstKey();
    return first == null
        ? Stream.empty()
        : freeze().scan(prefix, first, IndexKey.after(prefix), false);
  }

  /** As {@link #range(byte[])}, but reuses a recent cursor that has passed many deleted entries. */
  public IndexRange<V> cursor(byte[] prefix) {
    return cursor(prefix, prefix);
  }

  /** The same for a caller that knows that the range now has no key below {@code from}. */
  public IndexRange<V> cursor(byte[] prefix, byte[] from) {
    IndexRange<V> cursor = keptCursors.isEmpty() ? null : keptCursors.get(ByteBuffer.wrap(prefix));
    if (cursor == null) {
      cursor = range(prefix);
      if (cursor.skipDeleted(from) >= SKIPS_TO_KEEP_CURSOR) {
        keptCursors.put(ByteBuffer.wrap(prefix), cursor);
      }
      if (keptCursors.size() > KEPT_CURSORS_MAX) {
        keptCursors.pollFirstEntry();
      }
    }
    return cursor;
  }

  @Override
  public long storedBytes() {
    return size == 0 ? 0 : layers.storedBytes();
  }

  @Override
  public long bodyBytesAdded() {
    return bodyBytesAdded;
  }

  public int size() {
    return size;
  }

  @Override
  public boolean isEmpty() {
    return size == 0;
  }

  @Override
  public TableView<V> freeze() {
    if (frozen == null) {
      frozen = TableView.of(schema.parser(), layers, size);
    }
    return frozen;
  }

  @Override
  public ChangedKeys<String> takeChanges() {
    ChangedKeys<String> taken = layers.residentChanges;
    layers.residentChanges = new ChangedKeys<>();
    return taken;
  }

  @Override
  public void returnChanges(ChangedKeys<String> taken) {
    layers.residentChanges.addAll(taken);
  }

  @Override
  public void load(String id, V row) {
    layers.resident.add(
        id, MemoryRow.encoded(id, List.copyOf(schema.indexKeys().apply(row)), row.toByteArray()));
    size++;
    changed();
  }

  /** Opens rows that a snapshot has in a file. */
  public void load(PackSection section) throws IOException {
    size += layers.add(section, RowMarks.decode(section.written())).live();
  }

  /** Excludes {@link TableContext#unsavedBytes}. */
  @Override
  public long heapBytes(int rowBytes) {
    return layers.heapBytes();
  }
}
