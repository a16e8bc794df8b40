package io.caxton.state.view;

import com.google.protobuf.MessageLite;
import io.caxton.state.hash.Hash64;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowDigest;
import io.caxton.state.snapshot.SourceTable;
import io.caxton.state.table.ChangedKeys;
import io.caxton.state.table.TableView;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A frozen table, as snapshots and digests read it.
 *
 * @param changed empty if it was not asked what changed
 * @param order that of the encoded keys
 */
public record FrozenTable<K>(
    String name,
    Map<K, ? extends MessageLite> rows,
    Optional<ChangedKeys<K>> changed,
    Comparator<K> order,
    Function<K, byte[]> encode)
    implements SourceTable<K> {

  /** Gives every key with its row, in no order. */
  public void forEach(BiConsumer<byte[], MessageLite> visitor) {
    rows.forEach((key, row) -> visitor.accept(encode.apply(key), row));
  }

  /** What the rows add to the digest of a state. */
  @SuppressWarnings("unchecked") // On-disk tables have text ids.
  long digest() {
    if (rows instanceof TableView<?> table) {
      return table.digest(new RowDigest(name, encode.apply((K) "")));
    }
    long seed = Hash64.of(name, 0);
    long[] sum = {0};
    forEach(
        (key, row) -> {
          byte[] bytes = row.toByteArray();
          sum[0] += Hash64.of(bytes, 0, bytes.length, Hash64.of(key, 0, key.length, seed));
        });
    return sum[0];
  }

  @Override
  public long size() {
    return rows.size();
  }

  @Override
  public Iterable<K> keys() {
    return rows.keySet();
  }

  @Override
  public Optional<Collection<K>> changedKeys() {
    return changed.filter(keys -> !keys.tooMany()).map(ChangedKeys::keys);
  }

  @Override
  public byte[] keyBytes(K key) {
    return encode.apply(key);
  }

  @Override
  public Optional<byte[]> valueBytes(K key) {
    if (rows instanceof TableView<?> table) {
      return table.bytes((String) key).map(RowBytes::toByteArray);
    }
    return Optional.ofNullable(rows.get(key)).map(MessageLite::toByteArray);
  }
}
