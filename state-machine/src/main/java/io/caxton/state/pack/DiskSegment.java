package io.caxton.state.pack;

import java.util.Optional;

/**
 * An immutable section and the bitmap of its rows that were deleted or replaced. Not thread-safe.
 */
public final class DiskSegment {
  private final long number;
  private final RowMarks gone;
  private PackSection section;
  private SortedIndex index;
  private int live;
  private long liveBytes;
  private SegmentView frozen;

  // One bit for each index tag, which is an ASCII letter.
  private long tagsChecked;
  private long tagsPresent;

  public DiskSegment(long number, PackSection section, RowMarks gone, Optional<RowOrder> order) {
    this.number = number;
    this.section = section;
    this.gone = gone;
    index = section.index().orElseGet(() -> new LegacyIndex(section.groups(), order.orElseThrow()));
    live = section.rows() - gone.count();
    long recorded = section.written().getLiveBytes();
    liveBytes = recorded != 0 ? recorded : section.rowBytes() * live / section.rows();
  }

  /** Segments that a table adds later have higher numbers. */
  public long number() {
    return number;
  }

  public PackSection section() {
    return section;
  }

  public SortedIndex index() {
    return index;
  }

  /**
   * Whether any row has a key in this index. This is faster than the filter for rarely used
   * indexes.
   */
  public boolean hasIndex(byte tag) {
    long bit = 1L << tag;
    if ((tagsChecked & bit) == 0) {
      int first = index.ceiling(new byte[] {tag});
      tagsPresent |= first < index.size() && index.key(first)[0] == tag ? bit : 0;
      tagsChecked |= bit;
    }
    return (tagsPresent & bit) != 0;
  }

  public int live() {
    return live;
  }

  public boolean hasGone(int row) {
    return gone.has(row);
  }

  /** The number of the live row with this id, or -1. */
  public int find(byte[] id, long hash) {
    int row = section.find(id, hash);
    return row >= 0 && !gone.has(row) ? row : -1;
  }

  /**
   * @param bytes the row's {@link RowBytes#storedBytes}
   */
  public void remove(int row, int bytes) {
    if (gone.has(row)) {
      throw new IllegalStateException("row " + row + " is gone already");
    }
    gone.mark(row);
    live--;
    liveBytes -= bytes;
    frozen = null;
  }

  /** Repeats the removals that an input has seen since compaction copied it to {@code firstRow}. */
  public void catchUp(DiskSegment input, SegmentView copied, int firstRow) {
    int rows = copied.section().rows();
    RowRanks ranks = new RowRanks(copied.gone(), rows);
    input
        .gone
        .freeze()
        .forEachSince(copied.gone(), rows, row -> remove(firstRow + ranks.of(row), 0));
    liveBytes -= copied.liveBytes() - input.liveBytes;
  }

  /** Releases the file, so that an idle cursor on this segment does not keep it open. */
  public void retire() {
    section = null;
    index = null;
    frozen = null;
  }

  public boolean isRetired() {
    return section == null;
  }

  public SegmentView freeze() {
    if (frozen == null) {
      frozen = new SegmentView(section, index, gone.freeze(), live, Math.max(1, liveBytes));
    }
    return frozen;
  }
}
