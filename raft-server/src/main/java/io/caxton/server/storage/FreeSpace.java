package io.caxton.server.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Watches the free space of the data directory's disk. One thread looks, any thread asks. */
public final class FreeSpace {
  private final Path directory;
  private final long bytesMin;
  private volatile long freeBytes = Long.MAX_VALUE;

  /** Found at the first look: that reads all mounts. */
  private FileStore store;

  public FreeSpace(Path directory, long bytesMin) {
    this.directory = directory;
    this.bytesMin = bytesMin;
  }

  /** Looks again; call it every second or so. */
  public void look() throws IOException {
    if (store == null) {
      store = Files.getFileStore(directory);
    }
    freeBytes = store.getUsableSpace();
  }

  public boolean isLow() {
    return freeBytes < bytesMin;
  }

  /** Less than a quarter above the bound. */
  public boolean isNearlyLow() {
    return freeBytes - bytesMin / 4 < bytesMin;
  }

  /** Far from low: twice the bound is free. */
  public boolean hasRoom() {
    return freeBytes / 2 >= bytesMin;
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
        + bytesMin;
  }
}
