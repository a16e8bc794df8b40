package io.caxton.state.snapshot.run;

import io.caxton.state.pack.PackOutput;
import io.caxton.v1.SnapshotRun;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Writes a file of checksummed pages from its beginning to its end. */
public final class PagedOutput implements PackOutput, Closeable {
  private static final int PAGE_BYTES = 8 << 10;

  /** Pages are written so many at a time: the kernel then keeps them in larger pieces. */
  private static final int BUFFER_BYTES = 64 * PAGE_BYTES;

  /** One large sync at the end would hold up those of the log. */
  private static final int UNSYNCED_BYTES_MAX = 4 << 20;

  private final Disk.Output out;
  private final Pacer pacer;
  private final ByteBuffer pages = ByteBuffer.allocate(BUFFER_BYTES);
  private final List<Integer> checksums = new ArrayList<>();
  private long unsyncedBytes;

  public PagedOutput(Disk.Output out, Pacer pacer) {
    this.out = out;
    this.pacer = pacer;
  }

  @Override
  public long at() {
    return (long) checksums.size() * PAGE_BYTES + pages.position();
  }

  @Override
  public void write(byte[] array, int from, int length) throws IOException, InterruptedException {
    for (int done = 0; done < length; ) {
      int bytes = Math.min(length - done, pages.remaining());
      pages.put(array, from + done, bytes);
      done += bytes;
      if (!pages.hasRemaining()) {
        writePages();
      }
    }
  }

  @Override
  public void writeInt(int value) throws IOException, InterruptedException {
    if (pages.remaining() >= Integer.BYTES) {
      pages.putInt(value);
      if (!pages.hasRemaining()) {
        writePages();
      }
    } else {
      write(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), 0, Integer.BYTES);
    }
  }

  @Override
  public void writeLong(long value) throws IOException, InterruptedException {
    pages.putLong(value);
    if (!pages.hasRemaining()) {
      writePages();
    }
  }

  @Override
  public void align() throws IOException, InterruptedException {
    while (pages.position() % Long.BYTES != 0) {
      pages.put((byte) 0);
    }
    if (!pages.hasRemaining()) {
      writePages();
    }
  }

  /** Makes the file durable; what is missing in the answer are its name and its entries. */
  public SnapshotRun.Builder finish() throws IOException, InterruptedException {
    pages.put(new byte[Math.floorMod(-pages.position(), PAGE_BYTES)]);
    writePages();
    RunFooter footer =
        new RunFooter(PAGE_BYTES, checksums.stream().mapToInt(Integer::intValue).toArray());
    out.write(footer.encode(), footer.runBytes());
    out.sync();
    return SnapshotRun.newBuilder()
        .setLengthBytes(footer.runBytes() + footer.bytes())
        .setChecksum(footer.root());
  }

  private void writePages() throws IOException, InterruptedException {
    int bytes = pages.position();
    out.write(pages.flip().duplicate(), (long) checksums.size() * PAGE_BYTES);
    for (int from = 0; from < bytes; from += PAGE_BYTES) {
      CRC32C crc = new CRC32C();
      crc.update(pages.array(), from, PAGE_BYTES);
      checksums.add((int) crc.getValue());
    }
    pages.clear();
    unsyncedBytes += bytes;
    if (unsyncedBytes >= UNSYNCED_BYTES_MAX) {
      out.sync();
      unsyncedBytes = 0;
    }
    pacer.spent(bytes);
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
