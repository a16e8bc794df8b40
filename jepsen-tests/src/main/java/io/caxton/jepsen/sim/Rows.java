package io.caxton.jepsen.sim;

import io.caxton.state.StateLoader;
import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.SegmentSource;
import io.caxton.state.snapshot.SourceTable;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.StateHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The rows of a snapshot; immutable. */
final class Rows {
  private final StateHeader header;
  private final Map<String, TreeMap<byte[], byte[]>> tables;

  private final List<PackedRow> packed;

  private record PackedRow(String table, byte[] key, byte[] row) {}

  private Rows(
      StateHeader header, Map<String, TreeMap<byte[], byte[]>> tables, List<PackedRow> packed) {
    this.header = header;
    this.tables = tables;
    this.packed = packed;
  }

  /** All rows of the view. */
  static Rows of(SnapshotView view) {
    return new Rows(view.header(), Map.of(), List.of()).with(view);
  }

  /** These with what the view says has changed since. */
  Rows with(SnapshotView view) {
    List<SourceTable<?>> changed = view.source().tables();
    Set<String> known = new HashSet<>(tables.keySet());
    changed.stream()
        .filter(table -> table.changedKeys().isEmpty())
        .forEach(table -> known.remove(table.name()));
    Map<String, TreeMap<byte[], byte[]>> merged = new HashMap<>();
    for (SourceTable<?> table : changed) {
      boolean whole = !known.contains(table.name());
      put(table, whole, merged.computeIfAbsent(table.name(), name -> copy(name, whole)));
    }
    return new Rows(view.header(), merged, packed(view));
  }

  /** No snapshot becomes a file here, so all of them are still in memory. */
  private static List<PackedRow> packed(SnapshotView view) {
    List<PackedRow> packed = new ArrayList<>();
    try {
      for (PackPart part : view.packs().parts()) {
        for (SegmentSource source : part.sources()) {
          source.copyTo(
              row -> {
                byte[] key = (part.fleet() + '\0' + row.key()).getBytes(StandardCharsets.UTF_8);
                packed.add(new PackedRow(part.table(), key, row.toByteArray()));
              },
              0);
        }
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return packed;
  }

  private TreeMap<byte[], byte[]> copy(String table, boolean whole) {
    TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    if (!whole) {
      rows.putAll(tables.get(table));
    }
    return rows;
  }

  private static <K> void put(SourceTable<K> table, boolean whole, Map<byte[], byte[]> rows) {
    for (K key : whole ? table.keys() : table.changedKeys().orElseThrow()) {
      table
          .valueBytes(key)
          .ifPresentOrElse(
              row -> rows.put(table.keyBytes(key), row), () -> rows.remove(table.keyBytes(key)));
    }
  }

  long position() {
    return header.getPosition();
  }

  StateMachine load(Limits limits) {
    StateLoader loader = new StateLoader(limits);
    loader.begin(SnapshotManifest.newBuilder().setHeader(header).build());
    tables.forEach((name, rows) -> rows.forEach((key, row) -> loader.put(name, key, row)));
    packed.forEach(row -> loader.put(row.table(), row.key(), row.row()));
    loader.finish();
    return loader.machine();
  }
}
