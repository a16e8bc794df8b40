package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import java.util.Map;

/** What freezing and snapshots need of a table, however it keeps its rows. Apply thread only. */
public interface StoredTable<K, V extends MessageLite> {
  boolean isEmpty();

  /** The serialized size of the rows. It may differ between replicas, so apply must not use it. */
  long storedBytes();

  /** The change in the size of the bodies that the rows own, since the table was loaded. */
  long bodyBytesAdded();

  /** An immutable view of now; the same object as before if nothing changed. */
  Map<K, V> freeze();

  /** The keys changed since the last call, which starts anew with none. */
  ChangedKeys<K> takeChanges();

  /** Takes back what {@link #takeChanges} gave: the snapshot that wanted them was not written. */
  void returnChanges(ChangedKeys<K> taken);

  /** As a load does it: the row is not a change. Each key once. */
  void load(K key, V row);

  /**
   * About what of the heap the rows take.
   *
   * @param rowBytes for each beside its content: the message, the key, places in indexes
   */
  long heapBytes(int rowBytes);
}
