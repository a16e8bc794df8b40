package io.caxton.server.ratis;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.Halt;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.Replicated;
import io.caxton.server.consensus.Replicated.SnapshotFile;
import io.caxton.server.consensus.SnapshotFetcher;
import io.caxton.server.ratis.append.Appender;
import io.caxton.server.ratis.disk.DirectorySync;
import io.caxton.server.ratis.disk.DurableVotes;
import io.caxton.server.ratis.disk.LogCheck;
import io.caxton.server.ratis.disk.LogFiles;
import io.caxton.server.ratis.disk.MembershipFile;
import io.caxton.server.ratis.disk.StorageRepair;
import io.caxton.server.ratis.disk.TailRepair;
import io.caxton.server.ratis.disk.VoteGate;
import io.caxton.server.ratis.leader.Membership;
import io.caxton.server.ratis.leader.ProgressWatch;
import io.caxton.server.ratis.leader.StatusReader;
import io.caxton.server.ratis.leader.Succession;
import io.caxton.server.ratis.leader.Transfers;
import io.caxton.server.ratis.leader.VoteReturn;
import io.caxton.server.ratis.link.Hurry;
import io.caxton.server.ratis.link.Transport;
import io.caxton.server.ratis.peer.AppendOrder;
import io.caxton.server.ratis.peer.Cut;
import io.caxton.server.ratis.peer.Inbox;
import io.caxton.server.ratis.peer.LeaderLine;
import io.caxton.server.ratis.peer.Peers;
import io.caxton.server.ratis.peer.Whereabouts;
import io.caxton.server.ratis.snapshot.SnapshotInstaller;
import io.caxton.server.ratis.snapshot.SnapshotShelf;
import io.caxton.server.ratis.snapshot.SnapshotTaker;
import io.caxton.server.ratis.submit.Submitter;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/** One started Ratis server with its single division, and what we put around it. */
record RatisNode(
    RaftServer server,
    RaftServer.Division division,
    RatisStateMachine machine,
    SnapshotTaker taker,
    Submitter submitter,
    StatusReader reader,
    Membership membership,
    Whereabouts whereabouts,
    Transfers transfers,
    ProgressWatch progress,
    VoteReturn voteReturn,
    Succession succession,
    Hurry hurry,
    Map<String, LongSupplier> gauges) {
  private static final long SNAPSHOT_TIMEOUT_MILLIS = 10_000;

  static RatisNode start(
      RatisOptions options,
      Replicated replicated,
      SnapshotFetcher fetcher,
      DirectorySync directorySync,
      Cut cut,
      Halt halt)
      throws IOException {
    RatisProcess.prepare();
    RaftGroupId group = Peers.group(options.clusterId());
    Files.createDirectories(options.directory());
    Path storage = options.directory().resolve(group.getUuid().toString());
    VoteGate gate = new VoteGate(options.directory());
    Path current = storage.resolve("current");
    StorageRepair.finishInstall(storage);
    MembershipFile.in(current).requireWhole();
    TailRepair.repair(new LogFiles(current), newestSnapshot(storage, replicated), gate::shut);
    DurableVotes votes = new DurableVotes(current, directorySync, halt);
    AppendOrder order = new AppendOrder();
    SnapshotInstaller snapshots =
        new SnapshotInstaller(replicated, fetcher, new SnapshotShelf(), order);
    SnapshotTaker taker = new SnapshotTaker(replicated, snapshots);
    RatisStateMachine machine =
        new RatisStateMachine(replicated, snapshots, taker, votes, gate, options, halt);
    List<RaftPeer> first = firstPeers(options);
    Whereabouts whereabouts = new Whereabouts();
    whereabouts.heard(first);
    LeaderLine line = new LeaderLine();
    String nodeId = options.self().getNodeId();
    ThreadGroup threads = new RatisThreads(nodeId, halt);
    Inbox inbox = new Inbox(nodeId, votes, gate, cut, whereabouts, line, order, options.tls());
    Transport transport =
        new Transport(port(options), inbox, whereabouts, options.tls(), threads, Appender::new);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(nodeId))
            .setGroup(RaftGroup.valueOf(group, first))
            .setStateMachineRegistry(id -> machine)
            .setProperties(RatisProperties.of(options, gate.isOpen()))
            .setParameters(transport.asParameters())
            .setThreadGroup(threads)
            // The other choice refuses a directory that exists. A directory that is missing is
            // formatted silently: DataDirectory has refused that before we come here.
            .setOption(RaftStorage.StartupOption.RECOVER)
            .build();

    try {
      server.start();
      machine.run();
      if (!server.getDivision(group).getInfo().isAlive()) {
        throw new IOException("the Raft log closed during start-up");
      }
      return assemble(
          server,
          server.getDivision(group),
          machine,
          taker,
          gate,
          whereabouts,
          line,
          transport,
          options.timeouts().electionMillisMax(),
          halt);
    } catch (IOException | RuntimeException e) {
      machine.expectClose();
      closeQuietly(server, e);
      throw e;
    }
  }

  private static RatisNode assemble(
      RaftServer server,
      RaftServer.Division division,
      RatisStateMachine machine,
      SnapshotTaker taker,
      VoteGate gate,
      Whereabouts whereabouts,
      LeaderLine line,
      Transport transport,
      int electionMillisMax,
      Halt halt)
      throws IOException {
    Submitter submitter = new Submitter(division, machine::isOver);
    Transfers transfers = new Transfers(server, division, submitter);
    ProgressWatch progress =
        new ProgressWatch(
                division, machine::lacksState, submitter, transfers, electionMillisMax, halt)
            .start();
    taker.start(
        () ->
            server.snapshotManagementAsync(
                SnapshotManagementRequest.newCreate(
                    submitter.client(),
                    server.getId(),
                    division.getMemberId().getGroupId(),
                    submitter.nextCall(),
                    SNAPSHOT_TIMEOUT_MILLIS,
                    1)));
    taker.execute(machine::settleSoon);

    Succession succession =
        new Succession(server, division, line, () -> gate.isOpen() && !machine.lacksState())
            .start();
    return new RatisNode(
        server,
        division,
        machine,
        taker,
        submitter,
        new StatusReader(division, gate, whereabouts, line),
        new Membership(server, division, submitter, transport::followers),
        whereabouts,
        transfers,
        progress,
        new VoteReturn(server, division, submitter, gate, halt).start(),
        succession,
        transport.hurry(),
        RatisGauges.of(division, machine, progress, succession));
  }

  private static LogPosition newestSnapshot(Path storage, Replicated replicated)
      throws IOException {
    LogPosition shipped = StorageRepair.newestManifest(storage);
    LogPosition own = replicated.newestSnapshot().map(SnapshotFile::at).orElse(LogPosition.NONE);
    return own.compareTo(shipped) > 0 ? own : shipped;
  }

  /**
   * Only counts while the log holds no configuration. A node that joins an existing cluster knows
   * nobody but itself, as a listener: it can neither vote nor stand until the leader says so.
   */
  private static List<RaftPeer> firstPeers(RatisOptions options) {
    return options.bootstrap().isEmpty()
        ? List.of(Peers.peer(options.self().toBuilder().setListener(true).build()))
        : Peers.peers(options.bootstrap());
  }

  private static InetSocketAddress port(RatisOptions options) {
    Peers.HostPort address = Peers.hostPort(options.self().getRaftAddress());
    return new InetSocketAddress(options.bindHost().orElse(address.host()), address.port());
  }

  void reached(NodeAddress member) {
    if (whereabouts.reached(member)) {
      server.getServerRpc().handleException(RaftPeerId.valueOf(member.getNodeId()), null, true);
    }
  }

  ConsensusStatus status() {
    return reader.read(machine.applied());
  }

  void checkFiles(BiConsumer<Path, Optional<String>> told) throws IOException {
    LogFiles log = new LogFiles(division.getRaftStorage().getStorageDir().getCurrentDir().toPath());
    LogCheck.run(log, () -> division.getRaftLog().getFlushIndex(), told);
  }

  void close() {
    machine.expectClose();
    progress.close();
    voteReturn.close();
    succession.close();

    taker.close();
    CacheEviction.stop(division.getRaftLog());
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void closeQuietly(RaftServer server, Exception failure) {
    try {
      server.close();
    } catch (IOException | RuntimeException e) {
      failure.addSuppressed(e);
    }
  }
}
