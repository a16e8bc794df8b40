package io.caxton.server.ratis.peer;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Each chunk of a snapshot carries the sender's member list. Ratis adopts that list even if it
 * rejects the chunk, and stores it without a lock in a file that the apply thread also writes.
 */
final class OfferedMembers {
  private OfferedMembers() {}

  /**
   * Returns the chunk, without its member list if this node must keep its own. No append may run
   * until Ratis has handled the chunk.
   *
   * @throws IOException if the apply thread may write the file now; the leader then retries
   */
  static InstallSnapshotRequestProto screen(
      InstallSnapshotRequestProto chunk, RaftServer.Division division) throws IOException {
    long own = division.getRaftConf().getLogEntryIndex();
    long offered = chunk.getLastRaftConfigurationLogEntryProto().getIndex();
    long committed = division.getRaftLog().getLastCommittedIndex();
    long covered = chunk.getSnapshotChunk().getTermIndex().getIndex();
    boolean deposed = chunk.getLeaderTerm() < division.getInfo().getCurrentTerm();
    // A list that the snapshot covers is never applied, and a crash may have kept it from the file.
    if (deposed || (covered <= committed && own > covered && own >= offered)) {
      return chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }
    if (division.getInfo().getLastAppliedIndex() < Math.min(own, committed)) {
      throw new IOException("this node is still applying its log, and cannot install a snapshot");
    }
    return chunk;
  }
}
