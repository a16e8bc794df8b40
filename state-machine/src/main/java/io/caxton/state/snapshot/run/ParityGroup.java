package io.caxton.state.snapshot.run;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One check of a group of consecutive pages. The pages form rows, and the parity file stores the
 * XOR of each column. One page in each column can be rebuilt, and thus a run of neighbouring pages.
 * Parity has no checksum and is not synced, because a rebuilt page must match its own checksum.
 */
final class ParityGroup {
  static final int ROWS = 32;
  static final int ROW_BYTES_MIN = 256 << 10;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final FileChannel file;
  private final RunFooter footer;
  private final Path parityFile;
  private final long parityAt;
  private final int columns;
  private final int firstPage;
  // The XOR of the intact pages of each column.
  private final byte[] sums;
  private final NavigableSet<Integer> corrupt = new TreeSet<>();

  /** Takes the correct content of a page. */
  interface Output {
    void write(byte[] page, long at) throws IOException;
  }

  /** Reads every page of the group. */
  ParityGroup(FileChannel file, RunFooter footer, int group, Path parityFile) throws IOException {
    this.file = file;
    this.footer = footer;
    this.parityFile = parityFile;
    columns = pages(footer) / ROWS;
    firstPage = group * pages(footer);
    parityAt = (long) group * columns * footer.pageBytes();
    int count = Math.min(pages(footer), footer.pages() - firstPage);
    sums = new byte[Math.min(columns, count) * footer.pageBytes()];
    byte[] page = new byte[footer.pageBytes()];
    for (int number = firstPage; number < firstPage + count; number++) {
      if (read(number, page) && matches(number, page)) {
        xor(page, 0, sums, columnAt(number));
      } else {
        corrupt.add(number);
      }
    }
  }

  /** The number of pages in each group of this file. */
  static int pages(RunFooter footer) {
    return ROWS * Math.max(2, ROW_BYTES_MIN / footer.pageBytes());
  }

  /** Rewrites the pages that can be rebuilt, and returns the numbers of the others. */
  NavigableSet<Integer> repair(Output out) throws IOException {
    byte[] parity = readParity();
    for (List<Integer> column :
        corrupt.stream().collect(Collectors.groupingBy(this::columnAt)).values()) {
      List<byte[]> pages = fromParity(column, parity);

      for (int i = 0; i < pages.size(); i++) {
        out.write(pages.get(i), (long) column.get(i) * footer.pageBytes());
        xor(pages.get(i), 0, sums, columnAt(column.get(i)));
        corrupt.remove(column.get(i));
      }
    }
    if (corrupt.isEmpty() && !Arrays.equals(parity, sums)) {
      writeParity(parity);
    }
    return corrupt;
  }

  private List<byte[]> fromParity(List<Integer> column, byte[] parity) throws IOException {
    int at = columnAt(column.getFirst());
    byte[] page = Arrays.copyOfRange(parity, at, at + footer.pageBytes());
    xor(sums, at, page, 0);
    if (column.size() == 1) {
      return matches(column.getFirst(), page) ? List.of(page) : List.of();
    }
    // Other damage can look like one flipped bit, so the parity must confirm the corrections.
    List<byte[]> corrected = fromChecksums(column);
    corrected.forEach(one -> xor(one, 0, page, 0));
    return Arrays.equals(page, new byte[page.length]) ? corrected : List.of();
  }

  /** Empty unless one flipped bit explains the checksum of each page. */
  private List<byte[]> fromChecksums(List<Integer> column) throws IOException {
    List<byte[]> pages = new ArrayList<>();
    for (int number : column) {
      byte[] page = new byte[footer.pageBytes()];
      // Another thread may have repaired the page meanwhile.
      if (!read(number, page)
          || !(matches(number, page) || FlippedBit.correct(page, footer.pageChecksums()[number]))) {
        return List.of();
      }
      pages.add(page);
    }
    return List.copyOf(pages);
  }

  private boolean read(int number, byte[] page) throws ClosedChannelException {
    try {
      Disk.readFully(file, ByteBuffer.wrap(page), (long) number * page.length);
      return true;
    } catch (ClosedChannelException interrupted) {
      throw interrupted;
    } catch (IOException badSector) {
      return false;
    }
  }

  private boolean matches(int number, byte[] page) {
    return RunFooter.checksum(page, page.length) == footer.pageChecksums()[number];
  }

  private int columnAt(int number) {
    return (number - firstPage) % columns * footer.pageBytes();
  }

  private void xor(byte[] from, int fromAt, byte[] to, int toAt) {
    for (int i = 0, end = footer.pageBytes(); i < end; i += Long.BYTES) {
      LONG.set(to, toAt + i, (long) LONG.get(to, toAt + i) ^ (long) LONG.get(from, fromAt + i));
    }
  }

  private byte[] readParity() {
    byte[] parity = new byte[sums.length];
    try (FileChannel in = FileChannel.open(parityFile)) {
      Disk.readFully(in, ByteBuffer.wrap(parity), parityAt);
    } catch (IOException missing) {
      // Missing parity is treated like wrong parity: it rebuilds nothing, and is written again.
    }
    return parity;
  }

  /** Missing bytes read as zeros, so the padding of a small file takes no space. */
  private void writeParity(byte[] stored) {
    int length = sums.length;
    while (sums[length - 1] == stored[length - 1]) {
      length--;
    }
    parityFile.getParent().toFile().mkdir();
    try (RandomAccessFile out = new RandomAccessFile(parityFile.toFile(), "rw")) {
      out.seek(parityAt);
      out.write(sums, 0, length);
    } catch (IOException diskFull) {
      // A snapshot that frees disk space must not fail for lack of parity. The scrub tries again.
    }
  }
}
