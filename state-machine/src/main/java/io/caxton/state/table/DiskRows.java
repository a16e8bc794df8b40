package io.caxton.state.table;

import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.KeyFilter;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowMarks;
import io.caxton.state.pack.RowsView;
import java.util.ArrayList;
import java.util.List;

/** The packed rows of a table that lie in files. Apply thread only. */
final class DiskRows {
  /** The numbers of segments on disk have this bit, and none in memory has. */
  private static final int ON_DISK = 1 << 30;

  /** Were each joined with the next at once, a trickle of rows would be written dozens of times. */
  private static final int SMALL_FILES_MAX = 6;

  private final int fileRowsMin;
  // By rising number.
  private final List<DiskSegment> segments = new ArrayList<>();
  private int nextNumber = ON_DISK;
  private int live;
  private long keyNumberMax;
  // A new task's id is looked for several times.
  private String lastAbsent;

  /**
   * @param fileRowsMin smaller files are joined
   */
  DiskRows(int fileRowsMin) {
    this.fileRowsMin = fileRowsMin;
  }

  static boolean isOnDisk(long place) {
    return place >= (long) ON_DISK << 32;
  }

  int live() {
    return live;
  }

  DiskSegment load(PackSection section, RowMarks gone) {
    return add(new DiskSegment(nextNumber++, section, gone));
  }

  /** See {@link PackedRows#packed}. */
  DiskSegment packed(PackPart part, PackSection section) {
    for (PackPart.Segment segment : part.segments()) {
      if (segment instanceof DiskSegment moved && segments.remove(moved)) {
        live -= moved.live();
      }
    }
    return add(DiskSegment.of(nextNumber++, section, part));
  }

  private DiskSegment add(DiskSegment segment) {
    lastAbsent = null;
    if (segment.live() > 0) {
      segments.add(segment);
      live += segment.live();
    }
    keyNumberMax = segments.stream().mapToLong(one -> one.section().keyNumberMax()).max().orElse(0);
    return segment;
  }

  void count(FrozenPacks packs) {
    segments.forEach(segment -> packs.count(segment.section().file().run(), segment.live()));
  }

  /** Sparse ones go into the next file, and the small ones once they are many. */
  void freeze(PackParts moving, FrozenPacks packs) {
    boolean join =
        segments.stream().filter(segment -> segment.isSmall(fileRowsMin)).count() > SMALL_FILES_MAX;
    for (DiskSegment segment : segments) {
      if (segment.isToMove(fileRowsMin, packs) || (join && segment.isSmall(fileRowsMin))) {
        moving.add(segment, segment.freeze());
      } else {
        packs.keep(segment.section().file().run(), segment.toSection());
      }
    }
  }

  /** The place of the row of this key, or -1. */
  @SuppressWarnings("ReferenceEquality") // The same object is asked for again.
  long find(String key) {
    if (segments.isEmpty() || key == lastAbsent) {
      return -1;
    }
    long number = KeyFilter.number(key);
    if (number > keyNumberMax) {
      return -1;
    }
    long hash = KeyFilter.hash(key);
    for (int i = 0; i < segments.size(); i++) {
      DiskSegment segment = segments.get(i);
      int row = number > segment.section().keyNumberMax() ? -1 : segment.find(key, hash);
      if (row >= 0) {
        return (long) segment.number() << 32 | row;
      }
    }
    lastAbsent = key;
    return -1;
  }

  RowBytes at(long place) {
    return segment(place).at((int) place);
  }

  /** Whether this is the place of the row with this key. */
  boolean isAt(long place, String key) {
    int index = PackPart.find(segments, (int) (place >>> 32));
    return index >= 0
        && !segments.get(index).hasGone((int) place)
        && segments.get(index).at((int) place).isKey(key);
  }

  void remove(long place) {
    DiskSegment segment = segment(place);
    segment.remove((int) place);
    live--;
    if (segment.live() == 0) {
      segments.remove(segment);
    }
  }

  private DiskSegment segment(long place) {
    int index = PackPart.find(segments, (int) (place >>> 32));
    if (index < 0) {
      throw new IllegalStateException("no rows " + (place >>> 32));
    }
    return segments.get(index);
  }

  void addTo(List<RowsView> views) {
    for (DiskSegment segment : segments) {
      views.add(segment.freeze());
    }
  }

  long heapBytes() {
    long bytes = 0;
    for (DiskSegment segment : segments) {
      bytes += segment.section().heapBytes();
    }
    return bytes;
  }
}
