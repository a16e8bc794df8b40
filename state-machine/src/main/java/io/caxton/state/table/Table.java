package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import java.util.Map;
import java.util.function.ToLongFunction;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/**
 * Rows by key, owned by the apply thread; {@link #freeze} gives an immutable map of them at once.
 *
 * <p>Remembers which rows changed since the last {@link #takeChanges}, so that a snapshot can be
 * written as a difference. Values are never changed in place.
 */
public final class Table<K, V extends MessageLite> implements StoredTable<K, V> {
  private final PersistentMap.Builder<K, V> rows;
  private PersistentMap<K, V> frozen;
  // Invariant: false only if frozen equals rows.
  private boolean touched;
  private ChangedKeys<K> changed = new ChangedKeys<>();

  // Of the rows as they are serialized; a message keeps that number for whoever asks next.
  private long bytes;

  private final ToLongFunction<V> bodyBytes;
  private long bodyBytesAdded;

  public Table() {
    this(row -> 0);
  }

  public Table(ToLongFunction<V> bodyBytes) {
    this.bodyBytes = bodyBytes;
    this.frozen = ExtensionsKt.persistentHashMapOf();
    this.rows = frozen.builder();
  }

  /** The row, or null as in a map. */
  public V get(K key) {
    return rows.get(key);
  }

  public boolean contains(K key) {
    return rows.containsKey(key);
  }

  /** Returns the row before, or null. */
  public V put(K key, V row) {
    touched = true;
    V before = rows.put(key, row);
    changed.put(key, before == null, rows.size());
    bodyBytesAdded +=
        bodyBytes.applyAsLong(row) - (before == null ? 0 : bodyBytes.applyAsLong(before));
    bytes += row.getSerializedSize() - (before == null ? 0 : before.getSerializedSize());
    return before;
  }

  /** Returns the row before, or null. */
  public V remove(K key) {
    V before = rows.remove(key);
    if (before != null) {
      touched = true;
      bytes -= before.getSerializedSize();
      bodyBytesAdded -= bodyBytes.applyAsLong(before);
      changed.removed(key, rows.size());
    }
    return before;
  }

  @Override
  public long storedBytes() {
    return bytes;
  }

  @Override
  public long bodyBytesAdded() {
    return bodyBytesAdded;
  }

  public int size() {
    return rows.size();
  }

  @Override
  public boolean isEmpty() {
    return rows.isEmpty();
  }

  /** The live rows, for rebuilding indexes; in no order that may reach the state. */
  public Map<K, V> rows() {
    return rows;
  }

  @Override
  public PersistentMap<K, V> freeze() {
    if (touched) {
      frozen = rows.build();
      touched = false;
    }
    return frozen;
  }

  @Override
  public ChangedKeys<K> takeChanges() {
    ChangedKeys<K> taken = changed;
    changed = new ChangedKeys<>();
    return taken;
  }

  @Override
  public void returnChanges(ChangedKeys<K> taken) {
    changed.addAll(taken);
  }

  @Override
  public void load(K key, V row) {
    touched = true;
    rows.put(key, row);
    bytes += row.getSerializedSize();
  }

  @Override
  public long heapBytes(int rowBytes) {
    return bytes + (long) rows.size() * rowBytes;
  }
}
