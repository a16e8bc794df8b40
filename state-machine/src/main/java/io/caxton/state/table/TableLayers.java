package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.RowMarks;
import io.caxton.state.pack.SegmentSource;
import io.caxton.state.pack.SegmentView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The memtables and disk segments of one table, and how rows move between them. */
public final class TableLayers<V extends MessageLite> {
  private final String fleet;
  private final TableSchema<V> schema;
  private final TableContext context;
  private final Runnable onMoved;

  /** Rows that older releases expect in the base and delta files, and rows loaded from there. */
  Memtable<V> resident;

  ChangedKeys<String> residentChanges = new ChangedKeys<>();

  /** Parsed rows change again soon, which is cheaper in a small memtable of their own. */
  Memtable<V> parsed;

  Memtable<V> encoded;

  /** Includes the three above; the others are sealed. */
  final List<Memtable<V>> memtables = new ArrayList<>();

  final List<DiskSegment> segments = new ArrayList<>();
  long lastSegmentNumber;

  TableLayers(String fleet, TableSchema<V> schema, TableContext context, Runnable onMoved) {
    this.fleet = fleet;
    this.schema = schema;
    this.context = context;
    this.onMoved = onMoved;
    resident = newMemtable();
    encoded = newMemtable();
    parsed = newMemtable();
  }

  private Memtable<V> newMemtable() {
    memtables.addFirst(new Memtable<>(schema.messageBytes()));
    return memtables.getFirst();
  }

  public List<DiskSegment> segments() {
    return Collections.unmodifiableList(segments);
  }

  /** Seals the rows that a snapshot has to write, including those of a snapshot that failed. */
  public Optional<PackPart> beginFlush() {
    if (!context.isLegacy() && !resident.isEmpty()) {
      context.unsavedBytes += resident.heapBytes();
      residentChanges.giveUp();
      resident = newMemtable();
    }
    if (!encoded.isEmpty() || !parsed.isEmpty()) {
      encoded = newMemtable();
      parsed = newMemtable();
    }
    memtables.removeIf(memtable -> isSealed(memtable) && memtable.isEmpty());
    List<Memtable<V>> sealed = memtables.reversed().stream().filter(this::isSealed).toList();
    if (sealed.isEmpty()) {
      return Optional.empty();
    }
    onMoved.run();
    return Optional.of(
        part(sealed.stream().map(Memtable::seal).toList(), section -> flushed(sealed, section)));
  }

  private boolean isSealed(Memtable<V> memtable) {
    return memtable != parsed && memtable != encoded && memtable != resident;
  }

  private void flushed(List<Memtable<V>> sealed, PackSection section) {
    DiskSegment segment = add(section, new RowMarks());
    for (Memtable<V> memtable : sealed) {
      memtable.catchUp(segment);
      memtables.remove(memtable);
      context.unsavedBytes -= memtable.heapBytes();
    }
    settle(segment, sealed.stream().mapToInt(Memtable::size).sum());
  }

  /** At most one compaction may be under way. */
  PackPart beginCompaction(List<DiskSegment> inputs) {
    List<SegmentView> copied = inputs.stream().map(DiskSegment::freeze).toList();
    return part(List.copyOf(copied), section -> compacted(inputs, copied, section));
  }

  private void compacted(List<DiskSegment> inputs, List<SegmentView> copied, PackSection section) {
    DiskSegment segment = add(section, new RowMarks());
    int firstRow = 0;
    for (int i = 0; i < inputs.size(); i++) {
      segment.catchUp(inputs.get(i), copied.get(i), firstRow);
      firstRow += copied.get(i).live();
      retire(inputs.get(i));
    }
    settle(segment, inputs.stream().mapToInt(DiskSegment::live).sum());
  }

  private PackPart part(List<SegmentSource> sources, Consumer<PackSection> install) {
    return new PackPart(
        fleet,
        schema.name(),
        sources,
        schema.newOrder(),
        context.isLegacy(),
        context.limits.packedSegmentRowsMax(),
        install);
  }

  DiskSegment add(PackSection section, RowMarks gone) {
    segments.add(new DiskSegment(++lastSegmentNumber, section, gone, schema.newOrder()));
    onMoved.run();
    return segments.getLast();
  }

  private void settle(DiskSegment segment, int expectedRows) {
    if (segment.live() != expectedRows) {
      throw new IllegalStateException(expectedRows + " packed rows became " + segment.live());
    }
    if (expectedRows == 0) {
      retire(segment);
    }
  }

  void retire(DiskSegment segment) {
    segments.remove(segment);
    segment.retire();
  }

  long storedBytes() {
    long bytes = 0;
    for (Memtable<V> memtable : memtables) {
      bytes += memtable.storedBytes();
    }
    for (DiskSegment segment : segments) {
      bytes += segment.freeze().liveBytes();
    }
    return bytes;
  }

  long heapBytes() {
    long bytes = resident.heapBytes();
    for (DiskSegment segment : segments) {
      bytes += segment.section().heapBytes();
    }
    return bytes;
  }
}
