package io.caxton.server.ratis.disk;

import io.caxton.server.consensus.LogPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at the log before Ratis does, which refuses to start on a torn write. The open segment is
 * cut from the first bad record when that loses nothing this node can have acknowledged; when it
 * may, the node gets no vote until it has caught up; when it did, the node does not start.
 *
 * <p>Closed segments were fsynced as a whole: what is missing there was acknowledged. Ratis goes on
 * with a shorter log if one ends early and nothing follows it.
 */
public final class TailRepair {
  private static final Logger LOG = LoggerFactory.getLogger(TailRepair.class);

  enum Outcome {
    WHOLE,
    CUT_TORN,
    /** What was cut is not a torn write: this node may have acknowledged it. */
    CUT_IN_DOUBT
  }

  private TailRepair() {}

  /**
   * @param snapshot the newest snapshot this node has or was shipped: what it covers was committed
   * @param inDoubt called before anything is cut that this node may have acknowledged
   */
  public static Outcome repair(LogFiles log, LogPosition snapshot, IoAction inDoubt)
      throws IOException {
    Outcome outcome = Outcome.WHOLE;
    byte[] buffer = {};
    for (LogFiles.Segment segment : log.segments()) {
      if (segment.isOpen()) {
        Outcome one = repair(segment, snapshot, inDoubt);
        outcome = one.compareTo(outcome) > 0 ? one : outcome;
      } else {
        buffer = read(segment.file(), buffer);
        requireWhole(segment, new SegmentBytes(buffer));
      }
    }
    return outcome;
  }

  /** Into the buffer if it fits, with zeros behind: fresh memory is what a start waits for. */
  private static byte[] read(Path file, byte[] buffer) throws IOException {
    int length = Math.toIntExact(Files.size(file));
    byte[] into = length <= buffer.length ? buffer : new byte[length];
    try (InputStream in = Files.newInputStream(file)) {
      Arrays.fill(into, in.readNBytes(into, 0, length), into.length, (byte) 0);
    }
    return into;
  }

  private static void requireWhole(LogFiles.Segment closed, SegmentBytes bytes)
      throws LostDiskException {
    SegmentScan scan = SegmentScan.of(bytes, closed.start());
    long end = closed.end().getAsLong();
    if (scan.nextIndex() != end + 1 || scan.damage().isPresent()) {
      throw new LostDiskException(
          "the log segment "
              + closed.file()
              + " should contain entries "
              + closed.start()
              + " to "
              + end
              + ", but is intact only before entry "
              + scan.nextIndex());
    }
  }

  /** Something that may fail with an {@link IOException}. */
  @FunctionalInterface
  public interface IoAction {
    void run() throws IOException;
  }

  private static Outcome repair(LogFiles.Segment segment, LogPosition snapshot, IoAction inDoubt)
      throws IOException {
    SegmentBytes bytes = new SegmentBytes(Files.readAllBytes(segment.file()));
    SegmentScan scan = SegmentScan.of(bytes, segment.start());
    if (scan.damage().isEmpty()) {
      return Outcome.WHOLE;
    }
    SegmentScan.Damage damage = scan.damage().get();
    String where =
        "entry " + scan.nextIndex() + " at byte " + scan.goodBytes() + " of " + segment.file();
    long committed = Math.max(damage.commitIndexShown(), snapshot.index());
    if (committed >= scan.nextIndex()) {
      throw new LostDiskException(
          where + " is corrupt, and everything up to entry " + committed + " was committed");
    }
    if (!damage.torn()) {
      inDoubt.run();
    }
    LOG.warn(
        "{} is {}: truncating the Raft log there",
        where,
        damage.torn() ? "a torn write" : "corrupt, and this node may have acknowledged it");
    cut(segment.file(), bytes, scan.goodBytes());
    return damage.torn() ? Outcome.CUT_TORN : Outcome.CUT_IN_DOUBT;
  }

  /** Keeps what is cut beside the log, for whoever wants to know what happened. */
  private static void cut(Path segment, SegmentBytes bytes, int goodBytes) throws IOException {
    Path kept = segment.resolveSibling("cut_" + segment.getFileName() + "_" + goodBytes);
    Files.write(kept, Arrays.copyOfRange(bytes.bytes(), goodBytes, lastNonZero(bytes.bytes()) + 1));
    DirectorySync.fsync(kept);
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.truncate(goodBytes);
      channel.force(true);
    }
    DirectorySync.fsync(segment.getParent());
  }

  private static int lastNonZero(byte[] bytes) {
    int last = bytes.length - 1;
    while (last > 0 && bytes[last] == 0) {
      last--;
    }
    return last;
  }
}
