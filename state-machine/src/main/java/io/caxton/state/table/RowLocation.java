package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.KeyFilter;
import io.caxton.state.pack.RowBytes;
import java.nio.charset.StandardCharsets;

/** Where a live row is stored. Valid until its table changes. */
sealed interface RowLocation<V extends MessageLite> {
  String id();

  RowBytes bytes();

  int length();

  V value(Parser<V> parser);

  record InMemory<V extends MessageLite>(Memtable<V> memtable, MemoryRow<V> row)
      implements RowLocation<V> {
    @Override
    public String id() {
      return row.id();
    }

    @Override
    public RowBytes bytes() {
      return row.bytes();
    }

    @Override
    public int length() {
      return row.length();
    }

    @Override
    public V value(Parser<V> parser) {
      return row.value(parser);
    }
  }

  record OnDisk<V extends MessageLite>(DiskSegment segment, int row) implements RowLocation<V> {
    @Override
    public String id() {
      return segment.section().keyAt(row).key();
    }

    @Override
    public RowBytes bytes() {
      return segment.section().at(row);
    }

    @Override
    public int length() {
      return segment.section().keyAt(row).length();
    }

    @Override
    public V value(Parser<V> parser) {
      return bytes().parse(parser);
    }
  }

  /** Null if no row has this id. */
  static <V extends MessageLite> RowLocation<V> find(TableLayers<V> layers, String id) {
    for (int i = 0; i < layers.memtables.size(); i++) {
      MemoryRow<V> row = layers.memtables.get(i).get(id);
      if (row != null) {
        return new InMemory<>(layers.memtables.get(i), row);
      }
    }
    byte[] bytes = null;
    long hash = 0;
    long number = KeyFilter.number(id);
    for (int i = layers.segments.size() - 1; i >= 0; i--) {
      DiskSegment segment = layers.segments.get(i);
      if (number > segment.section().keyNumberMax()) {
        continue;
      }
      if (bytes == null) {
        bytes = id.getBytes(StandardCharsets.UTF_8);
        hash = KeyFilter.hash(bytes);
      }
      int row = segment.find(bytes, hash);
      if (row >= 0) {
        return new OnDisk<>(segment, row);
      }
    }
    return null;
  }
}
