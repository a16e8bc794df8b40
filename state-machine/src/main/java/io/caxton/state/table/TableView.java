package io.caxton.state.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.KeyFilter;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowDigest;
import io.caxton.state.pack.SegmentView;
import io.caxton.state.pack.SortedIndex;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A {@link DiskTable} at one moment; immutable and safe for any thread. Iterating over it as a map
 * reads the whole table, in an order that differs between replicas.
 */
public final class TableView<V extends MessageLite> extends AbstractMap<String, V> {
  private final Parser<V> parser;
  private final Memtable.View<V> resident;
  private final List<Memtable.View<V>> memtables;
  private final List<SegmentView> segments;
  private final int size;

  private TableView(
      Parser<V> parser,
      Memtable.View<V> resident,
      List<Memtable.View<V>> memtables,
      List<SegmentView> segments,
      int size) {
    this.parser = parser;
    this.resident = resident;
    this.memtables = memtables;
    this.segments = segments;
    this.size = size;
  }

  static <V extends MessageLite> TableView<V> of(
      Parser<V> parser, TableLayers<V> layers, int size) {
    List<Memtable.View<V>> memtables = new ArrayList<>(layers.memtables.size());
    for (Memtable<V> memtable : layers.memtables) {
      memtables.add(memtable.freeze());
    }
    List<SegmentView> segments = new ArrayList<>(layers.segments.size());
    for (DiskSegment segment : layers.segments) {
      segments.add(segment.freeze());
    }
    return new TableView<>(
        parser,
        memtables.get(layers.memtables.indexOf(layers.resident)),
        memtables,
        segments,
        size);
  }

  /** Only the rows that snapshots store in their base and delta files. */
  public TableView<V> resident() {
    return new TableView<>(parser, resident, List.of(resident), List.of(), resident.live());
  }

  public List<SegmentView> segments() {
    return segments;
  }

  /** The rows that are in no segment. */
  public List<MemoryBlock<V>> memoryBlocks() {
    List<MemoryBlock<V>> blocks = new ArrayList<>();
    for (Memtable.View<V> memtable : memtables) {
      for (int first = 0; first < memtable.rows().count(); first += MemoryBlock.ROWS) {
        blocks.add(new MemoryBlock<>(parser, memtable.rows(), first));
      }
    }
    return blocks;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean containsKey(Object id) {
    return inMemory((String) id) != null || onDisk((String) id).isPresent();
  }

  @Override
  public V get(Object id) {
    MemoryRow<V> row = inMemory((String) id);
    return row != null
        ? row.value(parser)
        : onDisk((String) id).map(bytes -> bytes.parse(parser)).orElse(null);
  }

  public Optional<RowBytes> bytes(String id) {
    return Optional.ofNullable(inMemory(id)).map(MemoryRow::bytes).or(() -> onDisk(id));
  }

  /** The size of a row, whose content is not read for this; 0 if there is none. */
  public int rowBytes(String id) {
    MemoryRow<V> row = inMemory(id);
    if (row != null) {
      return row.length();
    }
    byte[] key = id.getBytes(StandardCharsets.UTF_8);
    long hash = KeyFilter.hash(key);
    return segments.stream()
        .mapToInt(segment -> segment.rowBytes(key, hash))
        .filter(size -> size > 0)
        .findFirst()
        .orElse(0);
  }

  private MemoryRow<V> inMemory(String id) {
    for (Memtable.View<V> memtable : memtables) {
      MemoryRow<V> row = memtable.rows().get(id);
      if (row != null) {
        return row;
      }
    }
    return null;
  }

  private Optional<RowBytes> onDisk(String id) {
    byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
    long hash = KeyFilter.hash(bytes);
    return segments.stream()
        .map(segment -> segment.find(bytes, hash))
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** The rows whose keys have this prefix, in key order. */
  public Stream<V> scan(byte[] prefix) {
    return scan(prefix, prefix, IndexKey.after(prefix), false);
  }

  /** The same, limited to keys from {@code from} (inclusive) to {@code to} (exclusive). */
  public Stream<V> scan(byte[] prefix, byte[] from, byte[] to, boolean descending) {
    return hits(prefix, from, to, descending, segments).map(hit -> hit.row().get());
  }

  /** As {@link #scan(byte[])}, continuing after a key. The keys do not include the prefix. */
  public Stream<Keyed<V>> scanAfter(byte[] prefix, ByteString after) {
    byte[] from = Arrays.copyOf(prefix, prefix.length + after.size());
    after.copyTo(from, prefix.length);
    // The appended zero makes a key sort just after its own row, and distinguishes it from START.
    return hits(prefix, from, IndexKey.after(prefix), false, segments)
        .map(
            hit ->
                new Keyed<>(
                    ByteString.copyFrom(
                        Arrays.copyOfRange(hit.key(), prefix.length, hit.key().length + 1)),
                    hit.row().get()));
  }

  /** As {@link #scan(byte[], byte[], byte[], boolean)}, without reading rows. */
  public Stream<byte[]> keys(byte[] prefix, byte[] from, byte[] to, boolean descending) {
    return hits(prefix, from, to, descending, segments).map(IndexScan.Hit::key);
  }

  /**
   * The number of keys with this prefix. Reads no row, and no entry of a file without deletions.
   */
  public long count(byte[] prefix) {
    byte[] end = IndexKey.after(prefix);
    long count = hits(prefix, prefix, end, false, List.of()).count();
    for (SegmentView segment : segments) {
      SortedIndex index = segment.index();
      if (index.mayHave(prefix)) {
        IntStream positions = IntStream.range(index.ceiling(prefix), index.ceiling(end));
        count +=
            segment.live() == segment.section().rows()
                ? positions.count()
                : positions.filter(i -> !segment.gone().has(index.row(i))).count();
      }
    }
    return count;
  }

  private Stream<IndexScan.Hit<V>> hits(
      byte[] prefix, byte[] from, byte[] to, boolean descending, List<SegmentView> files) {
    byte[] end = IndexKey.after(prefix);
    IndexScan<V> scan =
        new IndexScan<>(
            parser,
            Arrays.compareUnsigned(from, prefix) > 0 ? from : prefix,
            Arrays.compareUnsigned(to, end) < 0 ? to : end,
            descending);
    memtables.forEach(scan::add);
    for (SegmentView segment : files) {
      if (segment.index().mayHave(prefix)) {
        scan.add(segment);
      }
    }
    return StreamSupport.stream(scan, false);
  }

  /** What the rows add to the digest of a state. */
  public long digest(RowDigest digest) {
    long sum = 0;
    for (Memtable.View<V> memtable : memtables) {
      for (MemoryRow<V> row : memtable.rows().stream().toList()) {
        sum += digest.of(row.bytes());
      }
    }
    for (SegmentView segment : segments) {
      sum += segment.digest(digest);
    }
    return sum;
  }

  @Override
  public Set<String> keySet() {
    return all(MemoryRow::id, RowBytes::key);
  }

  @Override
  public Set<Entry<String, V>> entrySet() {
    return all(
        row -> Map.entry(row.id(), row.value(parser)),
        row -> Map.entry(row.key(), row.parse(parser)));
  }

  private <T> Set<T> all(Function<MemoryRow<V>, T> inMemory, Function<RowBytes, T> onDisk) {
    return new AbstractSet<>() {
      @Override
      public Iterator<T> iterator() {
        // Unlike flatMap, concat does not buffer a whole segment when it is iterated.
        Stream<T> rows = Stream.empty();
        for (Memtable.View<V> memtable : memtables) {
          rows = Stream.concat(rows, memtable.rows().stream().map(inMemory));
        }
        for (SegmentView segment : segments) {
          rows = Stream.concat(rows, segment.rows().map(onDisk));
        }
        return rows.iterator();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }
}
