package io.caxton.state.pack;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.PackedDirectory;
import io.caxton.v1.PackedGroup;
import io.caxton.v1.PackedSection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the rows of one {@link PackPart} to a file, followed by their indexes. */
public final class SectionWriter {
  /** Larger sections align their rows to eight bytes, so that offsets still fit in 32 bits. */
  private static final long UNALIGNED_BYTES_MAX = 3L << 30;

  /** Each group costs heap, so rows of many queues are collected for longer. */
  private static final int ROWS_PER_GROUP_MIN = 64;

  private final PackPart part;
  private final PackOutput out;
  private final RowDigest digest;
  private final int[] places;
  private final long[] ids;
  private final KeyFilter filter;
  private final PackedDirectory.Builder directory = PackedDirectory.newBuilder();
  private final Map<String, Map<Integer, GroupRows>> groups = new TreeMap<>();
  private final List<Map.Entry<PackedGroup.Builder, KeyFilter>> termFilters = new ArrayList<>();
  private int rows;
  private int groupedRows;

  private SectionWriter(PackPart part, PackOutput out) {
    this.part = part;
    this.out = out;
    digest = new RowDigest(part.table(), (part.fleet() + '\0').getBytes(StandardCharsets.UTF_8));
    places = new int[part.live()];
    ids = new long[places.length];
    filter = KeyFilter.forKeys(places.length);
    directory
        .setRowsAt(out.at())
        .setPlaceShift(!part.legacy() && part.liveBytes() > UNALIGNED_BYTES_MAX ? 3 : 0);
  }

  public static PackedSection write(PackPart part, PackOutput out)
      throws IOException, InterruptedException {
    out.align();
    List<Iterator<SegmentSource.Entry>> entries = new ArrayList<>();
    PackedDirectory.Builder directory = new SectionWriter(part, out).writeRows(entries);
    byte[] encoded = directory.setIndex(BlockIndexWriter.write(entries, out)).build().toByteArray();
    PackedSection section =
        PackedSection.newBuilder()
            .setFleet(part.fleet())
            .setTable(part.legacy() ? "" : part.table())
            .setDirectoryAt(out.at())
            .setDirectoryBytes(encoded.length)
            .build();
    out.write(encoded, 0, encoded.length);
    return section;
  }

  private PackedDirectory.Builder writeRows(List<Iterator<SegmentSource.Entry>> entries)
      throws IOException, InterruptedException {
    for (SegmentSource source : part.sources()) {
      entries.add(source.copyTo(this::add, rows));
    }
    writeGroups();
    out.align();
    // Opening the section reads all of these, so they share pages.
    for (Map.Entry<PackedGroup.Builder, KeyFilter> terms : termFilters) {
      terms
          .getKey()
          .getSearchBuilder()
          .setFilterAt(out.at())
          .setFilterBlocks(terms.getValue().writeTo(out));
    }
    directory.setRows(rows).setPlacesAt(out.at());
    for (int place : places) {
      out.writeInt(place);
    }
    out.align();
    directory.setIdsAt(out.at());
    writeIds();
    return directory.setFilterAt(out.at()).setFilterBlocks(filter.writeTo(out));
  }

  private void add(RowBytes row) throws IOException, InterruptedException {
    if (directory.getPlaceShift() > 0) {
      out.align();
    }
    long place = (out.at() - directory.getRowsAt()) >> directory.getPlaceShift();
    if (place > 0xFFFFFFFFL || rows == PackSection.ROWS_MAX) {
      throw new IllegalStateException("a section of " + place + " bytes");
    }
    places[rows] = (int) place;
    long hash = Hash64.ofAscii(row.array(), row.keyFrom(), row.keyFrom() + row.keyBytes(), 0);
    ids[rows] = (hash & -PackSection.ROWS_MAX) | rows;
    filter.add(hash);

    out.writeInt(row.keyBytes());
    out.writeInt(row.length());
    out.write(row.array(), row.keyFrom(), row.keyBytes());
    out.write(row.array(), row.from(), row.length());
    directory
        .setKeyNumberMax(Math.max(directory.getKeyNumberMax(), KeyFilter.number(row.key())))
        .setDigest(directory.getDigest() + digest.of(row))
        .setRowBytes(directory.getRowBytes() + row.storedBytes());
    if (part.order().isPresent()) {
      group(part.order().get(), row);
    }
    rows++;
  }

  private void group(RowOrder order, RowBytes row) throws IOException, InterruptedException {
    order.look(row);
    groups
        .computeIfAbsent(order.queue(), queue -> new TreeMap<>())
        .computeIfAbsent(order.kind(part.legacy()), kind -> new GroupRows(part.legacy()))
        .add(order, rows);
    groupedRows++;
    if (!part.legacy()
        && groupedRows >= Math.max(part.groupRows(), groups.size() * ROWS_PER_GROUP_MIN)) {
      writeGroups();
    }
  }

  private void writeGroups() throws IOException, InterruptedException {
    for (Map.Entry<String, Map<Integer, GroupRows>> queue : groups.entrySet()) {
      for (Map.Entry<Integer, GroupRows> kind : queue.getValue().entrySet()) {
        PackedGroup.Builder group =
            directory.addGroupsBuilder().setQueue(queue.getKey()).setKind(kind.getKey());
        kind.getValue()
            .writeTo(out, group)
            .ifPresent(terms -> termFilters.add(Map.entry(group, terms)));
      }
    }
    groups.clear();
    groupedRows = 0;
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
