package io.caxton.state.pack;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.v1.PackedDirectory;
import io.caxton.v1.PackedGroup;
import io.caxton.v1.PackedSection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The packed rows of one fleet in one file, as they were written. Of each row two bytes are in
 * memory; the others are read when somebody asks. Any thread.
 */
public final class PackSection {
  static final int HEAD_BYTES = 2 * Integer.BYTES;
  static final int ROWS_MAX = 1 << 24;
  private static final long ROW_MASK = ROWS_MAX - 1;

  private final PackFile file;
  private final PackedSection written;
  private final PackedDirectory directory;
  private final KeyFilter filter;
  private final List<PackGroup> groups = new ArrayList<>();
  private final long termFilterBlocks;
  private final Optional<SortedIndex> index;
  private volatile Digested digested = new Digested(new RowMarks().freeze(), 0);

  /** Rows that had gone at a digest, and what they add to one. */
  private record Digested(RowMarks.Frozen gone, long sum) {}

  private PackSection(
      PackFile file, PackedSection written, PackedDirectory directory, KeyFilter filter) {
    this.file = file;
    this.written = written;
    this.directory = directory;
    this.filter = filter;
    for (PackedGroup group : directory.getGroupsList()) {
      groups.add(new PackGroup(file, group));
    }
    termFilterBlocks =
        directory.getGroupsList().stream()
            .mapToLong(group -> group.getSearch().getFilterBlocks())
            .sum();
    index =
        directory.hasIndex()
            ? Optional.of(BlockIndex.open(file, directory.getIndex()))
            : Optional.empty();
  }

  public static PackSection open(PackFile file, PackedSection section) throws IOException {
    byte[] bytes = file.copy(section.getDirectoryAt(), section.getDirectoryBytes());
    try {
      PackedDirectory directory = PackedDirectory.parseFrom(bytes);
      return new PackSection(
          file,
          section,
          directory,
          KeyFilter.read(file, directory.getFilterAt(), directory.getFilterBlocks()));
    } catch (InvalidProtocolBufferException e) {
      throw new IOException(
          "the index of snapshot file " + file.run().getName() + " cannot be read", e);
    }
  }

  public PackFile file() {
    return file;
  }

  /** As manifests name it, with the rows that had gone then. */
  public PackedSection written() {
    return written;
  }

  public String fleet() {
    return written.getFleet();
  }

  Optional<SortedIndex> index() {
    return index;
  }

  long rowBytes() {
    return directory.getRowBytes() != 0
        ? directory.getRowBytes()
        : directory.getPlacesAt() - directory.getRowsAt();
  }

  /** Its size with all its indexes. */
  public long fileBytes() {
    return written.getDirectoryAt() + written.getDirectoryBytes() - directory.getRowsAt();
  }

  public List<PackGroup> groups() {
    return groups;
  }

  public int rows() {
    return directory.getRows();
  }

  /** No key in it has a higher {@link KeyFilter#number}. */
  public long keyNumberMax() {
    return directory.hasKeyNumberMax() ? directory.getKeyNumberMax() : Long.MAX_VALUE;
  }

  /** What it keeps in memory. */
  public long heapBytes() {
    long filterBlocks = (long) directory.getFilterBlocks() + directory.getIndex().getFilterBlocks();
    return (filterBlocks + termFilterBlocks) * KeyFilter.BLOCK_LONGS * Long.BYTES
        + directory.getIndex().getBlocksBytes()
        + directory.getSerializedSize() * 3L;
  }

  public RowBytes at(int row) {
    return at(file, row);
  }

  /** Reads only the key and the length of a row, whose content may be large. */
  public RowBytes keyAt(int row) {
    return read(file, row, false);
  }

  RowBytes at(PackFile reader, int row) {
    return read(reader, row, true);
  }

  private RowBytes read(PackFile reader, int row, boolean withContent) {
    long place = reader.intAt(directory.getPlacesAt() + (long) row * Integer.BYTES) & 0xFFFFFFFFL;
    long at = directory.getRowsAt() + (place << directory.getPlaceShift());
    PackFile.Slice head = reader.read(at, HEAD_BYTES);
    int keyBytes = readInt(head.array(), head.from());
    int rowBytes = readInt(head.array(), head.from() + Integer.BYTES);
    PackFile.Slice slice = reader.read(at + HEAD_BYTES, keyBytes + (withContent ? rowBytes : 0));
    return new RowBytes(slice.array(), slice.from(), keyBytes, slice.from() + keyBytes, rowBytes);
  }

  private static int readInt(byte[] array, int at) {
    return (array[at] & 0xFF) << 24
        | (array[at + 1] & 0xFF) << 16
        | (array[at + 2] & 0xFF) << 8
        | (array[at + 3] & 0xFF);
  }

  /** The row of this key, or -1; it may have gone. */
  int find(byte[] key, long hash) {
    if (!filter.mayHave(hash)) {
      return -1;
    }
    for (int i = firstId(hash & ~ROW_MASK); i < rows(); i++) {
      long id = id(i);
      if ((id & ~ROW_MASK) != (hash & ~ROW_MASK)) {
        return -1;
      }
      int row = (int) (id & ROW_MASK);
      if (keyAt(row).isKey(key)) {
        return row;
      }
    }
    return -1;
  }

  /**
   * What the rows that are there add to a digest. A row is read for it only once, after it has
   * gone.
   */
  long digest(RowMarks.Frozen gone, RowDigest digest) {
    Digested known = digested;
    PackFile reader = file.withOwnCache();
    if (!gone.hasAll(known.gone(), rows())) {
      known = new Digested(new RowMarks().freeze(), 0);
    }
    long[] sum = {known.sum()};
    gone.forEachSince(known.gone(), rows(), row -> sum[0] += digest.of(at(reader, row)));
    digested = new Digested(gone, sum[0]);
    return directory.getDigest() - sum[0];
  }

  private long id(int index) {
    return file.longAt(directory.getIdsAt() + (long) index * Long.BYTES);
  }

  /**
   * The index of the first id that is not below this one. Hashes are spread evenly, so it is near
   * its part of all: mostly one page is read.
   */
  private int firstId(long wanted) {
    int guess = (int) (((wanted >>> 32) * rows()) >>> 32);
    int low = guess;
    int high = guess;
    for (int step = 64; low > 0 && Long.compareUnsigned(id(low), wanted) >= 0; step *= 2) {
      high = low;
      low = Math.max(0, low - step);
    }
    for (int step = 64; high < rows() && Long.compareUnsigned(id(high), wanted) < 0; step *= 2) {
      low = high;
      high = Math.min(rows(), high + step);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(id(middle), wanted) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
