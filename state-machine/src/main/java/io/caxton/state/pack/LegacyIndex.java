package io.caxton.state.pack;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The index of a section that was written without one: each group is sorted by task order. */
final class LegacyIndex implements SortedIndex {
  private record Prefixed(byte[] prefix, PackGroup group) {}

  private final NavigableMap<Integer, Prefixed> byFirstPosition = new TreeMap<>();
  private final int size;

  LegacyIndex(List<PackGroup> groups, RowOrder order) {
    List<Prefixed> sorted =
        groups.stream()
            .map(group -> new Prefixed(order.legacyKeyPrefix(group), group))
            .sorted(Comparator.comparing(Prefixed::prefix, Arrays::compareUnsigned))
            .toList();
    int position = 0;
    for (Prefixed prefixed : sorted) {
      byFirstPosition.put(position, prefixed);
      position += prefixed.group().size();
    }
    size = position;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public byte[] key(int position) {
    Map.Entry<Integer, Prefixed> found = byFirstPosition.floorEntry(position);
    byte[] prefix = found.getValue().prefix();
    long order = found.getValue().group().order(position - found.getKey());
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(order).array();
  }

  @Override
  public int row(int position) {
    Map.Entry<Integer, Prefixed> found = byFirstPosition.floorEntry(position);
    return found.getValue().group().row(position - found.getKey());
  }
}
