package io.caxton.server.ratis.snapshot;

import io.caxton.server.consensus.Consensus.Purge;
import io.caxton.server.ratis.disk.DirectorySync;
import io.caxton.server.ratis.disk.LogFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Overrides the {@link LogHold} for a scrub, and checks in the directory that the entries are gone.
 */
public final class ForcedPurge {
  private volatile long index = -1;

  /** The log is not held for any member up to this index. */
  public long index() {
    return index;
  }

  public Purge through(LogFiles log, long last) throws IOException {
    List<LogFiles.Segment> old = startingBy(log, last);
    if (old.isEmpty()) {
      // One listing can miss a segment that is renamed as it is closed.
      old = startingBy(log, last);
    }
    if (old.isEmpty()) {
      deleteTruncatedTails(log.current());
      return Purge.DONE;
    }
    if (old.getLast().end().isEmpty()) {
      return Purge.NEEDS_FULL_SEGMENT;
    }
    index = old.getLast().end().getAsLong();
    return Purge.NEEDS_SNAPSHOTS;
  }

  private static List<LogFiles.Segment> startingBy(LogFiles log, long last) throws IOException {
    return log.segments().stream().filter(segment -> segment.start() <= last).toList();
  }

  private static void deleteTruncatedTails(Path directory) throws IOException {
    try (DirectoryStream<Path> tails = Files.newDirectoryStream(directory, "cut_*")) {
      for (Path tail : tails) {
        Files.delete(tail);
      }
    }
    DirectorySync.fsync(directory);
  }
}
