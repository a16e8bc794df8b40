package io.caxton.state.pack;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.PackedIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.LongStream;

/** Merges the index entries of several segments into one {@link PackedIndex}. */
final class BlockIndexWriter {
  private record Block(long at, byte[] firstKey) {}

  private record Input(SegmentSource.Entry head, Iterator<SegmentSource.Entry> rest) {}

  private final PackOutput out;
  private final List<Block> blocks = new ArrayList<>();
  private final List<SegmentSource.Entry> block = new ArrayList<>();
  private final LongStream.Builder partitionHashes = LongStream.builder();
  private int partitions;
  private int entries;
  private byte[] previous = {};

  private BlockIndexWriter(PackOutput out) {
    this.out = out;
  }

  static PackedIndex write(List<Iterator<SegmentSource.Entry>> sorted, PackOutput out)
      throws IOException, InterruptedException {
    PriorityQueue<Input> inputs =
        new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.head().key(), b.head().key()));
    sorted.stream()
        .filter(Iterator::hasNext)
        .forEach(input -> inputs.add(new Input(input.next(), input)));
    BlockIndexWriter writer = new BlockIndexWriter(out);
    while (!inputs.isEmpty()) {
      Input first = inputs.remove();
      writer.add(first.head());
      while (inputs.isEmpty() && first.rest().hasNext()) {
        writer.add(first.rest().next());
      }
      if (first.rest().hasNext()) {
        inputs.add(new Input(first.rest().next(), first.rest()));
      }
    }
    return writer.finish();
  }

  private void add(SegmentSource.Entry entry) throws IOException, InterruptedException {
    int shared = Arrays.mismatch(previous, entry.key());
    if (shared < 0) {
      throw new IllegalStateException(
          "two rows have the index key " + HexFormat.of().formatHex(previous));
    }
    int end = BlockIndex.partitionEnd(entry.key());
    if (end >= shared) {
      partitionHashes.add(Hash64.of(entry.key(), 0, end, 0));
      partitions++;
    }
    previous = entry.key();
    entries++;
    block.add(entry);
    if (block.size() == BlockIndex.BLOCK_ENTRIES) {
      writeBlock();
    }
  }

  private void writeBlock() throws IOException, InterruptedException {
    out.align();
    blocks.add(new Block(out.at(), block.getFirst().key()));
    for (SegmentSource.Entry entry : block) {
      out.writeInt(entry.row());
    }
    int shared = Math.max(0, Arrays.mismatch(block.getFirst().key(), block.getLast().key()));
    out.writeInt(shared);
    int offset = 0;
    out.writeInt(offset);
    for (SegmentSource.Entry entry : block) {
      offset += entry.key().length - shared;
      out.writeInt(offset);
    }
    for (SegmentSource.Entry entry : block) {
      out.write(entry.key(), shared, entry.key().length - shared);
    }
    block.clear();
  }

  private PackedIndex finish() throws IOException, InterruptedException {
    if (!block.isEmpty()) {
      writeBlock();
    }
    PackedIndex.Builder index = PackedIndex.newBuilder().setEntries(entries).setBlocksAt(out.at());
    int keyEnd = 0;
    for (Block written : blocks) {
      keyEnd += written.firstKey().length;
      out.writeInt((int) (written.at() >>> Integer.SIZE));
      out.writeInt((int) written.at());
      out.writeInt(keyEnd);
    }
    for (Block written : blocks) {
      out.write(written.firstKey(), 0, written.firstKey().length);
    }
    index.setBlocksBytes(Math.toIntExact(out.at() - index.getBlocksAt()));

    KeyFilter filter = KeyFilter.forKeys(partitions);
    partitionHashes.build().forEach(filter::add);
    out.align();
    return index.setFilterAt(out.at()).setFilterBlocks(filter.writeTo(out)).build();
  }
}
