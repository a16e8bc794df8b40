package io.caxton.server.ratis.snapshot;

import io.caxton.server.ratis.disk.LogFiles;
import java.io.IOException;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;

/**
 * Keeps the log for members that are away or behind, as long as that is little: it spares them the
 * fetching of the whole state. Followers keep it too, since one of them may lead by then.
 *
 * @param bytesMax a member that lacks more is not waited for
 */
public record LogHold(long bytesMax) {
  /** Up to where the log may go for the sake of these members. */
  public long purgeableIndex(LogFiles log, Collection<CommitInfoProto> members) throws IOException {
    long reach = reach(log);
    return members.stream()
        .mapToLong(CommitInfoProto::getCommitIndex)
        .filter(committed -> committed >= reach)
        // The last entry that it has stays, too: what follows is sent with that one's term.
        .map(committed -> committed - 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** The first entry of the newest segments that fit the bound. */
  private long reach(LogFiles log) throws IOException {
    long reach = Long.MAX_VALUE;
    long bytes = 0;
    for (LogFiles.Segment segment : log.segments().reversed()) {
      // Zero for one that was just renamed or purged.
      bytes += segment.file().toFile().length();
      if (bytes > bytesMax) {
        break;
      }
      reach = segment.start();
    }
    return reach;
  }
}
