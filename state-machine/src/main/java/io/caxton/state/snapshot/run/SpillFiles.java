package io.caxton.state.snapshot.run;

import io.caxton.state.table.RowSpill;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Spills rows to scratch files. The Raft log makes the rows durable, so a file is never synced and
 * is unlinked as soon as it is open. Callers hold the state lock.
 */
public final class SpillFiles implements RowSpill {
  private final Path path;
  private final OpenFiles openFiles;
  private final LongSupplier heapBytesMax;
  private final List<OpenFiles.Handle> sealed = new ArrayList<>();

  // Null if no row was spilled since the last snapshot began.
  private OpenFiles.Handle current;

  public SpillFiles(Path path, OpenFiles openFiles, LongSupplier heapBytesMax) {
    this.path = path;
    this.openFiles = openFiles;
    this.heapBytesMax = heapBytesMax;
  }

  @Override
  public boolean isNeeded(long unsavedBytes) {
    return unsavedBytes > heapBytesMax.getAsLong();
  }

  @Override
  public Optional<Supplier<byte[]>> write(byte[] bytes) {
    try {
      if (current == null) {
        current = openFiles.openScratch(path);
      }
      return Optional.of(
          new Spilled(current, current.append(bytes), bytes.length, checksum(bytes)));
    } catch (IOException diskFull) {
      // The row stays on the heap, and the next snapshot reports the disk's error.
      return Optional.empty();
    }
  }

  /** The snapshot that begins now will contain every row that has been spilled. */
  public void snapshotBegan() {
    if (current != null) {
      sealed.add(current);
      current = null;
    }
  }

  /** The tables now read those rows from the snapshot. */
  public void snapshotInstalled() {
    sealed.forEach(openFiles::release);
    sealed.clear();
  }

  private record Spilled(OpenFiles.Handle file, long at, int length, long crc)
      implements Supplier<byte[]> {
    @Override
    public byte[] get() {
      byte[] bytes = new byte[length];
      try {
        file.read(at, bytes, 0, length);
        if (checksum(bytes) != crc) {
          throw new IOException("a scratch file is corrupt; check the disk and restart this node");
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes;
    }
  }

  private static long checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return crc.getValue();
  }
}
