package io.caxton.state.pack;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.PackedDirectory;
import io.caxton.v1.PackedGroup;
import io.caxton.v1.PackedSection;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Writes the packed rows of one fleet into a file, with all that finds them again. */
public final class SectionWriter {
  private final PackOutput out;
  private final RowOrder order;
  private final RowDigest digest;
  private final long rowsAt;
  private final int[] places;
  private final long[] ids;
  private final KeyFilter filter;
  private final Map<String, Map<Integer, GroupRows>> groups = new TreeMap<>();
  private int rows;
  private long digestSum;
  private long keyNumberMax;

  private SectionWriter(PackOutput out, RowOrder order, RowDigest digest, int rowsMax) {
    this.out = out;
    this.order = order;
    this.digest = digest;
    this.rowsAt = out.at();
    this.places = new int[rowsMax];
    this.ids = new long[rowsMax];
    this.filter = KeyFilter.forKeys(rowsMax);
  }

  /** Those that the part has, in their order. */
  public static PackedSection write(PackPart part, PackOutput out, RowOrder order, RowDigest digest)
      throws IOException, InterruptedException {
    SectionWriter writer = new SectionWriter(out, order, digest, part.live());
    for (RowsView rows : part.rows()) {
      for (int row = rows.nextLive(0); row >= 0; row = rows.nextLive(row + 1)) {
        writer.add(rows.at(row));
      }
    }
    return writer.finish(part.fleet());
  }

  private void add(RowBytes row) throws IOException, InterruptedException {
    long place = out.at() - rowsAt;
    if (place > 0xFFFFFFFFL) {
      throw new IllegalStateException("a section of " + place + " bytes");
    }
    places[rows] = (int) place;
    int keyTo = row.keyFrom() + row.keyBytes();
    long hash = Hash64.ofAscii(row.array(), row.keyFrom(), keyTo, 0);
    ids[rows] = (hash & -PackSection.ROWS_MAX) | rows;
    filter.add(hash);
    keyNumberMax = Math.max(keyNumberMax, KeyFilter.number(row.key()));
    out.writeInt(row.keyBytes());
    out.writeInt(row.length());
    out.write(row.array(), row.keyFrom(), row.keyBytes());
    out.write(row.array(), row.from(), row.length());
    digestSum += digest.of(row);
    order.look(row);
    groups
        .computeIfAbsent(order.queue(), queue -> new TreeMap<>())
        .computeIfAbsent(order.kind(), kind -> new GroupRows())
        .add(order, rows);
    rows++;
  }

  private PackedSection finish(String fleet) throws IOException, InterruptedException {
    PackedDirectory.Builder directory =
        PackedDirectory.newBuilder().setRows(rows).setDigest(digestSum);
    directory.setRowsAt(rowsAt).setKeyNumberMax(keyNumberMax);
    out.align();
    directory.setPlacesAt(out.at());
    for (int i = 0; i < rows; i++) {
      out.writeInt(places[i]);
    }
    out.align();
    directory.setIdsAt(out.at());
    writeIds();
    directory.setFilterAt(out.at());
    for (long word : filter.words()) {
      out.writeLong(word);
    }
    directory.setFilterBlocks(filter.words().length / KeyFilter.BLOCK_LONGS);
    for (Map.Entry<String, Map<Integer, GroupRows>> queue : groups.entrySet()) {
      for (Map.Entry<Integer, GroupRows> kind : queue.getValue().entrySet()) {
        PackedGroup.Builder group = directory.addGroupsBuilder();
        group.setQueue(queue.getKey()).setKind(kind.getKey());
        kind.getValue().writeTo(out, group);
      }
    }
    byte[] encoded = directory.build().toByteArray();
    PackedSection section =
        PackedSection.newBuilder()
            .setFleet(fleet)
            .setDirectoryAt(out.at())
            .setDirectoryBytes(encoded.length)
            .build();
    out.write(encoded, 0, encoded.length);
    return section;
  }

  /** By their hashes, as unsigned numbers. */
  private void writeIds() throws IOException, InterruptedException {
    for (int i = 0; i < rows; i++) {
      ids[i] ^= Long.MIN_VALUE;
    }
    Arrays.sort(ids, 0, rows);
    for (int i = 0; i < rows; i++) {
      out.writeLong(ids[i] ^ Long.MIN_VALUE);
    }
  }
}
