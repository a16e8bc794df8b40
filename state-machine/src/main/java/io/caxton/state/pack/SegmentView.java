package io.caxton.state.pack;

import io.caxton.v1.PackedSection;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.util.BitSet;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link DiskSegment} at one moment. Safe for any thread. */
public record SegmentView(
    PackSection section, SortedIndex index, RowMarks.Frozen gone, int live, long liveBytes)
    implements SegmentSource {
  /** Receives rows with their numbers. */
  public interface Visitor {
    void row(int number, RowBytes row);
  }

  public SnapshotRun file() {
    return section.file().run();
  }

  /** About how much of the file is still needed for this segment. */
  public long liveFileBytes() {
    return liveBytes + (section.fileBytes() - section.rowBytes()) * live / section.rows();
  }

  public long digest(RowDigest digest) {
    return section.digest(gone, digest);
  }

  public int live(PackGroup group) {
    return group.live(gone, live < section.rows());
  }

  /** The live row with this id, or null. */
  public RowBytes find(byte[] id, long hash) {
    int row = section.find(id, hash);
    return row >= 0 && !gone.has(row) ? section.at(row) : null;
  }

  /** The size of the live row with this id, or 0. */
  public int rowBytes(byte[] id, long hash) {
    int row = section.find(id, hash);
    return row >= 0 && !gone.has(row) ? section.keyAt(row).length() : 0;
  }

  public Stream<RowBytes> rows() {
    return IntStream.range(0, section.rows()).filter(row -> !gone.has(row)).mapToObj(section::at);
  }

  /**
   * Visits the live {@link GroupSearch#candidates} in or against the order of submission, until
   * there are enough.
   */
  public void search(
      PackGroup group,
      SearchQuery query,
      boolean descending,
      Visitor rows,
      BooleanSupplier enough) {
    GroupSearch search = group.search();
    BitSet ranks = search.candidates(query);
    for (int rank = descending ? ranks.length() - 1 : ranks.nextSetBit(0);
        rank >= 0;
        rank = descending ? ranks.previousSetBit(rank - 1) : ranks.nextSetBit(rank + 1)) {
      int row = search.row(rank);
      if (!gone.has(row)) {
        rows.row(row, section.at(row));
        if (search.isOrdered() && enough.getAsBoolean()) {
          return;
        }
      }
    }
  }

  /** Visits the rows of matching groups, and leaves a group as soon as {@code enough} says so. */
  public void forEach(Predicate<PackGroup> groups, Visitor rows, Predicate<PackGroup> enough) {
    for (PackGroup group : section.groups()) {
      boolean wanted = groups.test(group);
      for (int i = 0; wanted && i < group.size(); i++) {
        int row = group.row(i);
        if (!gone.has(row)) {
          rows.row(row, section.at(row));
          wanted = !enough.test(group);
        }
      }
    }
  }

  PackedSection toSection(boolean legacy) {
    PackedSection.Builder written = section.written().toBuilder().clearGone().clearGoneBits();
    if (legacy) {
      return written.setGone(gone.encode(section.rows())).build();
    }
    return gone.encodeShortest(section.rows(), written).setLiveBytes(liveBytes).build();
  }

  @Override
  public Iterator<Entry> copyTo(Sink sink, int firstRow) throws IOException, InterruptedException {
    PackFile reader = section.file().withOwnCache();
    for (int row = 0; row < section.rows(); row++) {
      if (!gone.has(row)) {
        sink.add(section.at(reader, row));
      }
    }
    SortedIndex entries = index instanceof BlockIndex blocks ? blocks.through(reader) : index;
    RowRanks ranks = new RowRanks(gone, section.rows());
    return IntStream.range(0, entries.size())
        .filter(i -> !gone.has(entries.row(i)))
        .mapToObj(i -> new Entry(entries.key(i), firstRow + ranks.of(entries.row(i))))
        .iterator();
  }
}
