package io.caxton.server.ratis;

import io.caxton.server.consensus.LogPosition;
import io.caxton.server.ratis.disk.DirectorySync;
import io.caxton.server.ratis.disk.LogAppend;
import io.caxton.server.ratis.disk.LogFiles;
import io.caxton.server.ratis.disk.MembershipFile;
import io.caxton.server.ratis.disk.StorageRepair;
import io.caxton.server.ratis.disk.TailRepair;
import io.caxton.server.ratis.disk.VoteGate;
import io.caxton.server.ratis.peer.Peers;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * The log of a node that does not run: where it ends, who its members are, and how it is left to
 * one of them.
 *
 * <p>Ratis takes the configuration with the highest index it finds for the current one. So one that
 * stands behind the log's last entry counts from the next start on, and is what the node appends
 * when it has elected itself.
 */
public final class StoppedLog {
  private final Path directory;
  private final Path group;

  private StoppedLog(Path directory, Path group) {
    this.directory = directory;
    this.group = group;
  }

  /**
   * Empty if there is none.
   *
   * @param directory all of Ratis's files
   */
  public static Optional<StoppedLog> in(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    try (Stream<Path> groups = Files.list(directory)) {
      return groups
          .filter(group -> Files.exists(group.resolve("current").resolve("raft-meta")))
          .findFirst()
          .map(group -> new StoppedLog(directory, group));
    }
  }

  private Path current() {
    return group.resolve("current");
  }

  /** Its end and its members, by a look at every entry. */
  public LogEnd end() throws IOException {
    return LogEnd.read(
        new LogFiles(current()), MembershipFile.in(current()), StorageRepair.newestManifest(group));
  }

  public StoredRecords records() {
    return new StoredRecords(new LogFiles(current()));
  }

  /** The members when it was last applied; empty if it does not say. */
  public List<NodeAddress> lastMembers() throws IOException {
    return LogEnd.members(MembershipFile.in(current()).entry());
  }

  /**
   * Makes it the log of another cluster, of which this node is the only member. All entries stay,
   * and count as committed once the node leads. May be repeated after a crash.
   *
   * @param snapshot the newest one of the node that is whole
   * @param first is applied before all that the new cluster proposes
   */
  public void found(String clusterKey, NodeAddress only, LogPosition snapshot, Record first)
      throws IOException {
    StorageRepair.finishInstall(group);
    Path founded = directory.resolve(Peers.group(clusterKey).getUuid().toString());
    Files.move(group, founded, StandardCopyOption.ATOMIC_MOVE);
    DirectorySync.fsync(directory);
    StoppedLog next = new StoppedLog(directory, founded);
    // What is damaged at the end is given up here: there is nobody to catch up with.
    LogFiles log = new LogFiles(next.current());
    TailRepair.repair(log, LogPosition.NONE, () -> {});
    new VoteGate(directory).open();
    LogEnd written = LogEnd.read(log, MembershipFile.in(next.current()), LogPosition.NONE);
    LogAppend.append(log, written.last(), snapshot, first);
    LogPosition last = next.end().last();
    MembershipFile.in(next.current())
        .replace(
            LogEntryProto.newBuilder()
                .setTerm(last.term())
                .setIndex(last.index() + 1)
                .setConfigurationEntry(
                    RaftConfigurationProto.newBuilder()
                        .addPeers(
                            Peers.peer(only.toBuilder().setListener(false).build())
                                .getRaftPeerProto()))
                .build());
  }
}
