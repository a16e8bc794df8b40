package io.caxton.state.pack;

import io.caxton.v1.PackedSection;
import io.caxton.v1.SnapshotRun;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Packed rows in a file, of which some have gone since it was written. Apply thread only; {@link
 * #freeze} gives a view for any.
 */
public final class DiskSegment implements PackPart.Segment {
  private static final long SMALL_FILE_BYTES = 16 << 20;

  /** A file so many times smaller than that costs next to nothing to write again. */
  private static final int TINY_FOR_ONE_SMALL = 16;

  /** Of the rows of a section so much must be there: one part of these. */
  private static final int PARTS_FOR_ONE_ALIVE = 4;

  private final int number;
  private final PackSection section;
  private final RowMarks gone;
  private int live;
  private View frozen;

  /**
   * @param gone taken over
   */
  public DiskSegment(int number, PackSection section, RowMarks gone) {
    this.number = number;
    this.section = section;
    this.gone = gone;
    this.live = section.rows() - gone.count();
  }

  /** What it has of the part's rows now, which the section has as they were. */
  public static DiskSegment of(int number, PackSection section, PackPart part) {
    DiskSegment segment = new DiskSegment(number, section, new RowMarks());
    int first = 0;
    for (int i = 0; i < part.rows().size(); i++) {
      RowsView then = part.rows().get(i);
      int from = first;
      RowMarks marks = part.segments().get(i).marks();
      RowRanks ranks = new RowRanks(then.gone(), then.rows());
      marks
          .freeze()
          .forEachSince(then.gone(), then.rows(), row -> segment.remove(from + ranks.of(row)));
      first += then.live();
    }
    return segment;
  }

  @Override
  public int number() {
    return number;
  }

  @Override
  public long bytesMax() {
    return section.file().run().getLengthBytes();
  }

  @Override
  public RowMarks marks() {
    return gone;
  }

  public PackSection section() {
    return section;
  }

  public int live() {
    return live;
  }

  public boolean hasGone(int row) {
    return gone.has(row);
  }

  /** The row of this key that is there, or -1. */
  public int find(String key, long hash) {
    int row = section.find(key, hash);
    return row >= 0 && !gone.has(row) ? row : -1;
  }

  public RowBytes at(int row) {
    if (gone.has(row)) {
      throw new IllegalStateException("row " + row + " is gone");
    }
    return section.at(row);
  }

  public void remove(int row) {
    if (gone.has(row)) {
      throw new IllegalStateException("row " + row + " is gone already");
    }
    gone.mark(row);
    live--;
    frozen = null;
  }

  /** How many rows of the group are there. */
  public int live(PackGroup group) {
    return freeze().live(group);
  }

  /**
   * Whether its file should be joined with others.
   *
   * @param fileRowsMin in a file that is not small
   */
  public boolean isSmall(int fileRowsMin) {
    SnapshotRun run = section.file().run();
    return run.getLengthBytes() < SMALL_FILE_BYTES && run.getEntries() < fileRowsMin;
  }

  /**
   * Whether what is left should move into the very next file: its file is tiny, or many of its own
   * rows or of the file's have gone.
   */
  public boolean isToMove(int fileRowsMin, FrozenPacks counted) {
    SnapshotRun run = section.file().run();
    boolean tiny =
        run.getLengthBytes() < SMALL_FILE_BYTES / TINY_FOR_ONE_SMALL
            && run.getEntries() < fileRowsMin / TINY_FOR_ONE_SMALL;
    return tiny
        || live < section.rows() / PARTS_FOR_ONE_ALIVE
        || counted.live(run) < run.getEntries() / PARTS_FOR_ONE_ALIVE;
  }

  public PackedSection toSection() {
    return section.written().toBuilder().setGone(gone.freeze().encode(section.rows())).build();
  }

  public View freeze() {
    if (frozen == null) {
      frozen = new View(section, gone.freeze(), live);
    }
    return frozen;
  }

  /** The rows as they were at a moment. */
  public record View(PackSection section, RowMarks.Frozen gone, int live) implements RowsView {
    @Override
    public int rows() {
      return section.rows();
    }

    @Override
    public long digest(RowDigest digest) {
      return section.digest(gone, digest);
    }

    /** How many rows of the group are there. */
    public int live(PackGroup group) {
      return group.live(gone, live < section.rows());
    }

    @Override
    public void forEach(Predicate<PackGroup> groups, Visitor rows) {
      forEach(groups, rows, group -> false);
    }

    @Override
    public void forEach(Predicate<PackGroup> groups, Visitor rows, Predicate<PackGroup> enough) {
      for (PackGroup group : section.groups()) {
        if (groups.test(group)) {
          forEach(group, rows, enough);
        }
      }
    }

    private void forEach(PackGroup group, Visitor rows, Predicate<PackGroup> enough) {
      for (int i = 0; i < group.size(); i++) {
        int row = group.row(i);
        if (!gone.has(row)) {
          rows.row(row, section.at(row));
          if (enough.test(group)) {
            return;
          }
        }
      }
    }

    @Override
    public Supplier<RowBytes> later(int number, RowBytes row) {
      return () -> section.at(number);
    }

    @Override
    public int find(String key, long hash) {
      int row = section.find(key, hash);
      return row >= 0 && !gone.has(row) ? row : -1;
    }

    @Override
    public int nextLive(int from) {
      for (int row = from; row < section.rows(); row++) {
        if (!gone.has(row)) {
          return row;
        }
      }
      return -1;
    }

    @Override
    public RowBytes at(int row) {
      return section.at(row);
    }
  }
}
