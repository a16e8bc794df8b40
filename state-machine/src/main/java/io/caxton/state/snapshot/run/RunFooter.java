package io.caxton.state.snapshot.run;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * What stands behind MapDB's pages: the CRC32C of each page, then magic, page size, page count, and
 * the root checksum over all of the footer before it. With the length, the root covers every byte
 * of the file.
 */
record RunFooter(int pageBytes, int[] pageChecksums) {
  private static final int MAGIC = 0x43585231; // CXR1
  private static final int TAIL_BYTES = 16;

  int pages() {
    return pageChecksums.length;
  }

  long runBytes() {
    return (long) pages() * pageBytes;
  }

  int bytes() {
    return pages() * Integer.BYTES + TAIL_BYTES;
  }

  int root() {
    ByteBuffer encoded = encode();
    return encoded.getInt(encoded.limit() - Integer.BYTES);
  }

  ByteBuffer encode() {
    ByteBuffer to = ByteBuffer.allocate(bytes());
    for (int checksum : pageChecksums) {
      to.putInt(checksum);
    }
    to.putInt(MAGIC).putInt(pageBytes).putInt(pages());
    return to.putInt(checksum(to.array(), to.position())).flip();
  }

  /** Reads and checks the footer of a file that should have this length and root checksum. */
  static RunFooter read(Path file, FileChannel channel, long length, int root) throws IOException {
    if (channel.size() != length) {
      throw new DamagedFileException(
          file,
          String.format(Locale.ROOT, "is %d bytes long instead of %d", channel.size(), length));
    }
    if (length < TAIL_BYTES) {
      throw new DamagedFileException(file, "is too short to be a snapshot file");
    }
    return readAtEnd(file, channel, length, root);
  }

  /** The same from the end of any file, such as one that holds only a copy of the footer. */
  static RunFooter readAtEnd(Path file, FileChannel channel, long length, int root)
      throws IOException {
    ByteBuffer tail = ByteBuffer.allocate(TAIL_BYTES);
    Disk.readFully(channel, tail, Math.max(0, channel.size() - TAIL_BYTES));
    int pageBytes = tail.getInt(4);
    int pages = tail.getInt(8);
    if (tail.getInt(0) != MAGIC
        || tail.getInt(12) != root
        || !RunLayout.isPageSize(pageBytes)
        || pages <= 0
        || length != (long) pages * pageBytes + (long) pages * Integer.BYTES + TAIL_BYTES) {
      throw new DamagedFileException(file, "the footer is corrupt or belongs to another file");
    }
    ByteBuffer table = ByteBuffer.allocate(pages * Integer.BYTES + TAIL_BYTES);
    Disk.readFully(channel, table, Math.max(0, channel.size() - table.capacity()));
    if (checksum(table.array(), table.capacity() - Integer.BYTES) != root) {
      throw new DamagedFileException(file, "the table of page checksums is corrupt");
    }
    int[] checksums = new int[pages];
    table.flip().asIntBuffer().get(checksums);
    return new RunFooter(pageBytes, checksums);
  }

  /** Derives the footer from the pages; empty unless that gives the expected root checksum. */
  static Optional<RunFooter> recompute(FileChannel channel, long length, int root)
      throws IOException {
    for (int size = RunLayout.PAGE_BYTES_MIN; size <= RunLayout.PAGE_BYTES_MAX; size *= 2) {
      long pages = (length - TAIL_BYTES) / (size + Integer.BYTES);
      if (pages * (size + Integer.BYTES) + TAIL_BYTES == length
          && channel.size() >= pages * size
          && channel.size() <= length) {
        RunFooter footer = new RunFooter(size, new int[(int) pages]);
        ByteBuffer page = ByteBuffer.allocate(size);
        for (int i = 0; i < pages; i++) {
          Disk.readFully(channel, page.clear(), (long) i * size);
          footer.pageChecksums[i] = checksum(page.array(), size);
        }
        if (footer.root() == root) {
          return Optional.of(footer);
        }
      }
    }
    return Optional.empty();
  }

  static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
