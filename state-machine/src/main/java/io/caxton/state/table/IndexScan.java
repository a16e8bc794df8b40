package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.SegmentView;
import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Merges one key range of all memtables and segments of a view, in either direction. */
final class IndexScan<V extends MessageLite>
    extends Spliterators.AbstractSpliterator<IndexScan.Hit<V>> {
  /** An index entry. Its row is read only on demand. */
  record Hit<V>(byte[] key, Supplier<V> row, Runnable advance) {}

  private final Parser<V> parser;
  private final byte[] from;
  private final byte[] to;
  private final boolean descending;
  private final PriorityQueue<Hit<V>> heads;

  IndexScan(Parser<V> parser, byte[] from, byte[] to, boolean descending) {
    super(Long.MAX_VALUE, ORDERED);
    this.parser = parser;
    this.from = from;
    this.to = to;
    this.descending = descending;
    Comparator<Hit<V>> ascending = (a, b) -> Arrays.compareUnsigned(a.key(), b.key());
    heads = new PriorityQueue<>(descending ? ascending.reversed() : ascending);
  }

  void add(Memtable.View<V> memtable) {
    seek(memtable.index(), descending ? to : from);
  }

  void add(SegmentView segment) {
    seek(segment, segment.index().ceiling(from), segment.index().ceiling(to));
  }

  private void seek(IndexTree.Node<MemoryRow<V>> tree, byte[] bound) {
    IndexTree.Entry<MemoryRow<V>> entry = descending ? tree.lower(bound) : tree.ceiling(bound);
    if (entry != null
        && Arrays.compareUnsigned(entry.key(), from) >= 0
        && Arrays.compareUnsigned(entry.key(), to) < 0) {
      byte[] next = descending ? entry.key() : Arrays.copyOf(entry.key(), entry.key().length + 1);
      heads.add(new Hit<>(entry.key(), () -> entry.value().value(parser), () -> seek(tree, next)));
    }
  }

  private void seek(SegmentView segment, int low, int high) {
    for (int i = 0; i < high - low; i++) {
      int position = descending ? high - 1 - i : low + i;
      int row = segment.index().row(position);
      if (!segment.gone().has(row)) {
        heads.add(
            new Hit<>(
                segment.index().key(position),
                () -> segment.section().at(row).parse(parser),
                () ->
                    seek(segment, descending ? low : position + 1, descending ? position : high)));
        return;
      }
    }
  }

  @Override
  public boolean tryAdvance(Consumer<? super Hit<V>> action) {
    Hit<V> hit = heads.poll();
    if (hit == null) {
      return false;
    }
    hit.advance().run();
    action.accept(hit);
    return true;
  }
}
