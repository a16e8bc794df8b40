package io.caxton.state.table;

import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowMarks;
import io.caxton.state.pack.RowsView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Packed rows in segments: in memory until a snapshot has written them into a file, then there. A
 * segment in memory whose rows are all gone is dropped; one in which little is left is emptied, two
 * rows with each new one, into segments of their own: rows that stayed tend to stay. Of a file
 * those that stayed move into the next one. So neither a queue that is filled and drained for ever
 * makes this grow, nor the few that stay in between. Apply thread only.
 *
 * <p>A row's place is the number of its segment (upper half) and its number there.
 */
final class PackedRows {
  /** Told of each row that got another place, after it did. */
  interface Mover {
    void moved(RowBytes row, long place);
  }

  /** Of a segment's rows, and of the bytes it holds, so much must be alive: one part of these. */
  private static final int PARTS_FOR_ONE_ALIVE = 4;

  private static final long SEGMENT_BYTES_MAX = 64L << 20;
  private static final int SEGMENT_SLABS_MAX = 4_096;
  // What is smaller is not worth a move, however little of it is alive.
  private static final int SPARSE_ROWS_MIN = 4_096;
  private static final long SPARSE_BYTES_MIN = 4L << 20;
  private static final int MOVES_FOR_ONE = 2;

  /** A file with fewer rows than a segment in memory may have, divided by this, is a small one. */
  private static final int FILE_ROWS_PART = 4;

  private static final int NONE = -1;

  /**
   * What a row takes beside its bytes: places in the segment and in its queue, whose arrays double,
   * and its key while a snapshot is written.
   */
  private static final int ROW_BYTES = 128;

  private final int segmentRowsMax;
  private final Mover mover;
  // By rising number.
  private final List<PackedSegment> segments = new ArrayList<>();
  private int nextNumber;
  // Where new rows go, and where moved ones; full or gone ones are replaced when needed.
  private int newest = NONE;
  private int movedInto = NONE;
  private final Deque<PackedSegment> sparse = new ArrayDeque<>();
  private int live;
  private final DiskRows onDisk;

  /**
   * @param segmentRowsMax of a segment made while running: a look-up looks at each
   */
  PackedRows(int segmentRowsMax, Mover mover) {
    this.segmentRowsMax = segmentRowsMax;
    this.mover = mover;
    this.onDisk = new DiskRows(segmentRowsMax / FILE_ROWS_PART);
  }

  boolean isEmpty() {
    return live() == 0;
  }

  int live() {
    return live + onDisk.live();
  }

  long load(byte[] keys, int keyFrom, int keyTo, byte[] rows, int rowFrom, int rowTo) {
    newest = withRoom(newest);
    live++;
    return place(newest, byNumber(newest).append(keys, keyFrom, keyTo, rows, rowFrom, rowTo));
  }

  long append(byte[] key, byte[] row) {
    int before = newest;
    newest = withRoom(before);
    noteIfSparse(before);
    live++;
    long place = place(newest, byNumber(newest).append(key, 0, key.length, row, 0, row.length));
    for (int i = 0; i < MOVES_FOR_ONE; i++) {
      moveOne();
    }
    return place;
  }

  /** Rows that a snapshot has in a file. */
  DiskSegment load(PackSection section, RowMarks gone) {
    return onDisk.load(section, gone);
  }

  void countInFiles(FrozenPacks packs) {
    onDisk.count(packs);
  }

  /** Tells a snapshot where the rows are, and closes the segments in memory. */
  void freeze(String fleet, FrozenPacks packs) {
    newest = NONE;
    movedInto = NONE;
    PackParts parts = new PackParts(fleet, this, packs);
    onDisk.freeze(parts, packs);
    for (PackedSegment segment : segments) {
      parts.add(segment, segment.freeze());
    }
    parts.end();
  }

  /**
   * The rows of the part are in a file.
   *
   * @return where they are now; nothing may use their old places any more
   */
  DiskSegment packed(PackPart part, PackSection section) {
    int before = live();
    for (PackPart.Segment segment : part.segments()) {
      if (segment instanceof PackedSegment written && segments.remove(written)) {
        live -= written.live();
        sparse.remove(written);
      }
    }
    DiskSegment segment = onDisk.packed(part, section);
    if (live() != before) {
      throw new IllegalStateException(before + " packed rows became " + live());
    }
    return segment;
  }

  /** As {@link #remove}, for who keeps no place of it any more: others may move. */
  void removeAndMove(long place) {
    remove(place);
    moveOne();
  }

  /**
   * The segment of this number, or a new one if it is full or gone, or if little of it is alive:
   * one is emptied only once nothing is added to it, and where rows go as fast as they come it
   * might never be full.
   */
  private int withRoom(int number) {
    int index = find(number);
    return index >= 0 && hasRoom(segments.get(index)) ? number : addSegment();
  }

  private boolean hasRoom(PackedSegment segment) {
    boolean large = segment.rows() >= SPARSE_ROWS_MIN || segment.heldBytes() >= SPARSE_BYTES_MIN;
    return segment.rows() < segmentRowsMax
        && segment.heldBytes() < SEGMENT_BYTES_MAX
        && segment.slabs() < SEGMENT_SLABS_MAX
        && !(large && isSparse(segment));
  }

  private int addSegment() {
    segments.add(new PackedSegment(nextNumber));
    return nextNumber++;
  }

  /** To be called when it is open no more, and when it loses a row: it is noted once. */
  private void noteIfSparse(int number) {
    int index = number == newest || number == movedInto ? NONE : find(number);
    if (index >= 0 && !segments.get(index).emptied && isSparse(segments.get(index))) {
      segments.get(index).emptied = true;
      sparse.add(segments.get(index));
    }
  }

  private static boolean isSparse(PackedSegment segment) {
    return segment.live() <= segment.rows() / PARTS_FOR_ONE_ALIVE
        || segment.liveBytes() <= segment.heldBytes() / PARTS_FOR_ONE_ALIVE;
  }

  private void moveOne() {
    if (sparse.isEmpty()) {
      return;
    }
    PackedSegment from = sparse.getFirst();
    int number = from.firstLive();
    RowBytes row = from.at(number);
    int before = movedInto;
    movedInto = withRoom(before);
    noteIfSparse(before);
    live++;
    long place =
        place(
            movedInto,
            byNumber(movedInto)
                .append(
                    row.array(),
                    row.keyFrom(),
                    row.keyFrom() + row.keyBytes(),
                    row.array(),
                    row.from(),
                    row.from() + row.length()));
    remove(place(from.number(), number));
    mover.moved(row, place);
  }

  /** The live row of this key, or -1. */
  long find(String key) {
    for (int i = segments.size() - 1; i >= 0; i--) {
      int row = segments.get(i).find(key);
      if (row >= 0) {
        return place(segments.get(i).number(), row);
      }
    }
    return onDisk.find(key);
  }

  RowBytes at(long place) {
    return DiskRows.isOnDisk(place)
        ? onDisk.at(place)
        : byNumber((int) (place >>> 32)).at((int) place);
  }

  /** Whether this is the place on disk of the row with this key. */
  boolean isAt(long place, String key) {
    return DiskRows.isOnDisk(place) && onDisk.isAt(place, key);
  }

  void remove(long place) {
    if (DiskRows.isOnDisk(place)) {
      onDisk.remove(place);
      return;
    }
    int number = (int) (place >>> 32);
    PackedSegment segment = byNumber(number);
    segment.remove((int) place);
    live--;
    if (segment.live() == 0) {
      segments.remove(find(number));
      if (segment.emptied) {
        sparse.remove(segment);
      }
    } else {
      noteIfSparse(number);
    }
  }

  PackedView freeze() {
    List<RowsView> views = new ArrayList<>();
    for (PackedSegment segment : segments) {
      views.add(segment.freeze());
    }
    onDisk.addTo(views);
    return new PackedView(views, live());
  }

  int segments() {
    return segments.size();
  }

  /** What of the heap those take that no file has. */
  long unsavedBytes() {
    long bytes = (long) live * ROW_BYTES;
    for (PackedSegment segment : segments) {
      bytes += segment.heldBytes();
    }
    return bytes;
  }

  /** About what of the heap they take, with what is derived from them. */
  long heapBytes() {
    return unsavedBytes() + onDisk.heapBytes();
  }

  private PackedSegment byNumber(int number) {
    int index = find(number);
    if (index < 0) {
      throw new IllegalStateException("no rows " + number);
    }
    return segments.get(index);
  }

  private int find(int number) {
    return PackPart.find(segments, number);
  }

  private static long place(int number, int row) {
    return (long) number << 32 | row;
  }
}
