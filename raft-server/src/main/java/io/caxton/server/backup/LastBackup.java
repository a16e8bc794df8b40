package io.caxton.server.backup;

import io.caxton.server.error.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/** When the state was as the newest backup has it: the date of an empty file. Thread-safe. */
public final class LastBackup {
  private static final long AGE_MILLIS_MAX = 31_536_000_000L;

  private final Path file;
  // Kept here, so that who asks never waits for the disk.
  private volatile long wallMillis;

  public LastBackup(Path file) {
    this.file = file;
    wallMillis = file.toFile().lastModified();
  }

  /** A backup is whole whose state is so old. */
  public void note(long ageMillis) {
    if (ageMillis < 0 || ageMillis > AGE_MILLIS_MAX) {
      throw RefusedException.invalid(
          "age_millis",
          Long.toUnsignedString(ageMillis) + " exceeds the limit of " + AGE_MILLIS_MAX);
    }
    wallMillis = System.currentTimeMillis() - ageMillis;
    try {
      Files.write(file, new byte[0]);
      Files.setLastModifiedTime(file, FileTime.fromMillis(wallMillis));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** -1 if this node has heard of none. */
  public long ageSeconds() {
    return wallMillis == 0 ? -1 : Math.max(0, System.currentTimeMillis() - wallMillis) / 1_000;
  }
}
