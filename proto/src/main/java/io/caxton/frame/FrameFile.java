package io.caxton.frame;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Frames that are appended and synced one by one, so that a crash tears the last one at most. A
 * frame is {@code CXK1}, its length, the CRC32C of these eight bytes and that of its content, and
 * the content. One process holds the file. An interrupt does not close it. Not thread-safe.
 */
public final class FrameFile implements AutoCloseable {
  private static final int MAGIC = 0x43584B31;
  private static final int HEAD_BYTES = 16;
  private static final int SECTOR_BYTES = 512;

  /** Of a frame. */
  public static final int BYTES_MAX = 4 << 20;

  /**
   * @param next where the frame after it begins
   */
  public record Frame(byte[] content, long next) {}

  /** Another process has the file. */
  public static final class Held extends IOException {
    private static final long serialVersionUID = 1;

    Held(Path path) {
      super(path + " is locked by another process");
    }
  }

  private final Path path;
  private final RandomAccessFile file;
  private long size;

  private FrameFile(Path path, RandomAccessFile file) {
    this.path = path;
    this.file = file;
  }

  /**
   * Makes the file if need be, and cuts off a torn frame.
   *
   * @throws IOException if a frame that was synced is damaged; nothing is changed then
   */
  public static FrameFile open(Path path) throws IOException {
    FrameFile opened = new FrameFile(path, new RandomAccessFile(path.toFile(), "rw"));
    boolean interrupted = Thread.interrupted();
    try {
      opened.lock();
      opened.scan();
      syncFolder(path);
      return opened;
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** So that the name of this file or folder outlasts a power loss. */
  public static void syncFolder(Path of) throws IOException {
    try (FileChannel folder = FileChannel.open(of.toAbsolutePath().getParent())) {
      folder.force(true);
    }
  }

  private void lock() throws IOException {
    try {
      if (file.getChannel().tryLock() == null) {
        throw new Held(path);
      }
    } catch (OverlappingFileLockException inThisProcess) {
      throw new Held(path);
    }
  }

  private void scan() throws IOException {
    long length = file.length();
    for (Optional<Frame> frame; (frame = frame(size, length)).isPresent(); ) {
      size = frame.get().next();
    }
    if (size < length) {
      if (!isTorn(length)) {
        throw damaged(size);
      }
      file.setLength(size);
    }
    // A process that was killed may have left a whole frame that is not on disk yet.
    file.getFD().sync();
  }

  /** Cut short or with a sector that was never written, and nothing whole behind it. */
  private boolean isTorn(long length) throws IOException {
    if (length - size > HEAD_BYTES + BYTES_MAX) {
      return false;
    }
    byte[] rest = bytes(size, (int) (length - size));
    for (int at = 1; at + HEAD_BYTES <= rest.length; at++) {
      if (contentBytes(rest, at) >= 0 && frame(size + at, length).isPresent()) {
        return false;
      }
    }
    if (rest.length < HEAD_BYTES || contentBytes(rest, 0) > rest.length - HEAD_BYTES) {
      return true;
    }
    for (int from = 0, to; from < rest.length; from = to) {
      to = (int) Math.min(rest.length, from + SECTOR_BYTES - (size + from) % SECTOR_BYTES);
      if (Arrays.equals(rest, from, to, new byte[to - from], 0, to - from)) {
        return true;
      }
    }
    return false;
  }

  /** Below 0 unless a whole head stands there. */
  private static int contentBytes(byte[] bytes, int at) {
    ByteBuffer head = ByteBuffer.wrap(bytes);
    return head.getInt(at) == MAGIC && head.getInt(at + 8) == checksum(bytes, at, 8)
        ? head.getInt(at + 4)
        : -1;
  }

  private Optional<Frame> frame(long at, long end) throws IOException {
    if (end - at < HEAD_BYTES) {
      return Optional.empty();
    }
    byte[] head = bytes(at, HEAD_BYTES);
    int length = contentBytes(head, 0);
    if (length < 0 || length > end - at - HEAD_BYTES) {
      return Optional.empty();
    }
    byte[] content = bytes(at + HEAD_BYTES, length);
    return checksum(content, 0, length) == ByteBuffer.wrap(head).getInt(12)
        ? Optional.of(new Frame(content, at + HEAD_BYTES + length))
        : Optional.empty();
  }

  private byte[] bytes(long at, int length) throws IOException {
    byte[] bytes = new byte[length];
    file.seek(at);
    file.readFully(bytes);
    return bytes;
  }

  private static int checksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }

  private IOException damaged(long at) {
    return new IOException(
        path + " is corrupt at byte " + at + ", or was written by a newer version of Caxton");
  }

  public long size() {
    return size;
  }

  /** Empty at the end of the file. */
  public Optional<Frame> read(long at) throws IOException {
    return at >= size
        ? Optional.empty()
        : Optional.of(frame(at, size).orElseThrow(() -> damaged(at)));
  }

  /** Returns when it is on disk. If it throws, the frame may be there after a crash. */
  public void append(byte[] content) throws IOException {
    if (content.length > BYTES_MAX) {
      throw new IOException(
          "cannot write a journal record of "
              + content.length
              + " bytes; the limit is "
              + BYTES_MAX);
    }
    ByteBuffer frame =
        ByteBuffer.allocate(HEAD_BYTES + content.length).putInt(MAGIC).putInt(content.length);
    frame
        .putInt(checksum(frame.array(), 0, 8))
        .putInt(checksum(content, 0, content.length))
        .put(content);
    if (file.length() > size) {
      cut(size);
    }
    file.seek(size);
    file.write(frame.array());
    file.getFD().sync();
    size += frame.capacity();
  }

  public void clear() throws IOException {
    cut(0);
  }

  private void cut(long length) throws IOException {
    file.setLength(length);
    size = length;
    file.getFD().sync();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
