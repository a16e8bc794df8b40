package io.caxton.server.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Watches the free space of the data directory's disk. Thread-safe. */
public final class FreeSpace {
  /** For the Raft log and the snapshots that release disk space. */
  private static final long LAST_RESERVE_BYTES = 64 << 20;

  private final Path directory;
  private final long bytesMin;
  private volatile long freeBytes = Long.MAX_VALUE;
  private volatile long unsavedBytes;
  private volatile long rewriteBytes;

  /** Found at the first look: that reads all mounts. */
  private FileStore store;

  public FreeSpace(Path directory, long bytesMin) {
    this.directory = directory;
    this.bytesMin = bytesMin;
  }

  /** Looks again; call it every second or so. */
  public synchronized void look() throws IOException {
    if (store == null) {
      store = Files.getFileStore(directory);
    }
    freeBytes = store.getUsableSpace();
  }

  /**
   * Sets space aside for work that was already accepted.
   *
   * @param unsaved the data that the next snapshot writes
   * @param largestFile its rows are written again as they are processed, before it can be deleted
   */
  public void reserve(long unsaved, long largestFile) {
    unsavedBytes = unsaved;
    rewriteBytes = largestFile;
  }

  private long requiredBytes() {
    return bytesMin == 0 ? 0 : Math.max(bytesMin, bytesMin / 2 + unsavedBytes + rewriteBytes);
  }

  /** The size that one compacted file may have. */
  public long spareBytes() {
    return Math.max(0, freeBytes - unsavedBytes - Math.min(bytesMin / 4, LAST_RESERVE_BYTES)) / 2;
  }

  /** Further large writes could fill the disk, which would stop the node. */
  public boolean isExhausted() {
    return bytesMin > 0 && spareBytes() == 0;
  }

  public boolean isLow() {
    return freeBytes < requiredBytes();
  }

  /** Less than a quarter above the bound. */
  public boolean isNearlyLow() {
    return freeBytes - bytesMin / 4 < requiredBytes();
  }

  /** Far from low: twice the bound is free. */
  public boolean hasRoom() {
    return freeBytes / 2 >= bytesMin && !isNearlyLow();
  }

  public long freeBytes() {
    return freeBytes;
  }

  public String describe() {
    return "the disk of "
        + directory
        + " has "
        + freeBytes
        + " bytes free; the required minimum is disk-free-bytes-min = "
        + bytesMin
        + (requiredBytes() > bytesMin
            ? ", raised to " + requiredBytes() + " for the next snapshot and for compaction"
            : "");
  }
}
