package io.caxton.server.ratis.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Reads a log that is in use, and says of each segment whether it is as it was written. */
public final class LogCheck {
  private LogCheck() {}

  /**
   * @param flushed the last entry that is on disk: what stands behind it is being written
   */
  public static void run(
      LogFiles log, LongSupplier flushed, BiConsumer<Path, Optional<String>> told)
      throws IOException {
    for (LogFiles.Segment segment : log.segments()) {
      long end = segment.end().orElseGet(flushed);
      try {
        byte[] bytes = Files.readAllBytes(segment.file());
        SegmentScan scan = SegmentScan.of(new SegmentBytes(bytes), segment.start());
        told.accept(segment.file(), damage(scan, end));
      } catch (NoSuchFileException purgedOrClosed) {
        // Closing renames it: the next check reads it under its new name.
      }
    }
  }

  private static Optional<String> damage(SegmentScan scan, long end) {
    return scan.nextIndex() > end
        ? Optional.empty()
        : Optional.of(
            "log entry "
                + scan.nextIndex()
                + " is corrupt; the log should be intact up to entry "
                + end);
  }
}
