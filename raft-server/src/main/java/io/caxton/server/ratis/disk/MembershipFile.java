package io.caxton.server.ratis.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Ratis's copy of the newest applied configuration, which is the only one once the log is purged.
 * Ratis only logs that it cannot write or read it, and goes on with whatever older one it finds:
 * this node might count votes of servers that are no members any more.
 */
public record MembershipFile(Path file) {

  public static MembershipFile in(Path current) {
    return new MembershipFile(current.resolve("raft-meta.conf"));
  }

  /** Before a start. */
  public void requireWhole() throws IOException {
    if (Files.exists(file) && !hasMembers(entry())) {
      throw new LostDiskException(file + ", which stores the cluster membership, is corrupt");
    }
  }

  /**
   * After Ratis applied the configuration at {@code index}, and before it is counted as applied.
   */
  public void requireHolds(long index) throws IOException {
    if (!Files.exists(file) || entry().getIndex() < index) {
      throw new IOException(file + " could not be written, see above: is the disk full?");
    }
  }

  /** Of a node that does not run; durable when it returns. */
  public void replace(LogEntryProto configuration) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.write(fresh, configuration.toByteArray());
    DirectorySync.fsync(fresh);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    DirectorySync.fsync(file.getParent());
  }

  private static boolean hasMembers(LogEntryProto entry) {
    return entry.hasConfigurationEntry() && entry.getConfigurationEntry().getPeersCount() > 0;
  }

  /** The entry that it holds; an empty one if there is none. */
  public LogEntryProto entry() throws IOException {
    if (!Files.exists(file)) {
      return LogEntryProto.getDefaultInstance();
    }
    try {
      return LogEntryProto.parseFrom(Files.readAllBytes(file));
    } catch (InvalidProtocolBufferException damaged) {
      return LogEntryProto.getDefaultInstance();
    }
  }
}
