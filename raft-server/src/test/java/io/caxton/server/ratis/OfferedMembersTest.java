package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.caxton.server.ratis.disk.MembershipFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each snapshot chunk carries the sender's member list, which Ratis stores unconditionally. */
@Tag("slow")
class OfferedMembersTest {
  private static final long COMMITTED = 1;
  private static final long BEYOND_THE_LOG = 1_000;

  @TempDir Path directory;
  private final CompletableFuture<Void> applying = new CompletableFuture<>();
  private TestCluster cluster;
  private TestCluster.Node follower;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(directory, 3).start();
    cluster.write(1);
    follower = cluster.follower();
    cluster.awaitSame(follower);
  }

  @AfterEach
  void stop() {
    applying.complete(null);
    cluster.close();
  }

  @Test
  void shouldKeepItsMembersWhenADeposedLeaderOffersASnapshot() throws Exception {
    Offer late = offer(BEYOND_THE_LOG);
    elect();
    cluster.awaitSame(follower);
    long newest = membersIndex(follower);

    assertThat(late.send()).isEqualTo(InstallSnapshotResult.NOT_LEADER);

    assertThat(membersIndex(follower)).isGreaterThanOrEqualTo(newest);
    assertThat(storedIndex()).isGreaterThanOrEqualTo(newest);
  }

  @Test
  void shouldKeepItsMembersWhenAnOfferArrivesAfterTheyChanged() throws Exception {
    Offer late = offer(COMMITTED);
    TestCluster.Node listener = cluster.add("listener");
    listener.start();
    cluster.leader().consensus.addListener(listener.address).get(30, TimeUnit.SECONDS);
    cluster.write(2);
    cluster.awaitSame(follower);
    long newest = membersIndex(follower);

    assertThat(late.send()).isNotEqualTo(InstallSnapshotResult.SUCCESS);

    assertThat(membersIndex(follower)).isGreaterThanOrEqualTo(newest);
    assertThat(storedIndex()).isGreaterThanOrEqualTo(newest);
  }

  @Test
  void shouldNotStoreMembersFromTwoThreads() throws Exception {
    // given a follower that has yet to apply the member list that follows an election
    follower.state.beforeApply = applying::join;
    cluster.write(2);
    elect();
    long committed = cluster.leaderDivision().getRaftLog().getLastCommittedIndex();
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() -> division(follower).getRaftLog().getLastCommittedIndex() >= committed);
    long stored = storedIndex();

    // then a new snapshot has to wait for it
    assertThatThrownBy(offer(BEYOND_THE_LOG)::send).hasMessageContaining("still applying");

    // and a snapshot that it does not need leaves the file to the apply thread
    assertThat(offer(COMMITTED).send()).isNotEqualTo(InstallSnapshotResult.SUCCESS);
    assertThat(storedIndex()).isEqualTo(stored);
    applying.complete(null);
    cluster.awaitSame(follower);
    assertThat(follower.halts).isEmpty();
    assertThat(storedIndex()).isGreaterThan(stored);
  }

  @Test
  void shouldStoreMembersThatACrashDuringAnInstallationLeftUnwritten() throws Exception {
    MembershipFile file = MembershipFile.in(follower.current());
    LogEntryProto older = file.entry();
    elect();
    cluster.awaitSame(follower);
    long newest = storedIndex();
    file.replace(older);

    assertThat(offer(newest).send()).isNotEqualTo(InstallSnapshotResult.SUCCESS);

    assertThat(storedIndex()).isGreaterThanOrEqualTo(newest).isGreaterThan(older.getIndex());
  }

  /** Passes the leadership to the third node. */
  private void elect() throws Exception {
    TestCluster.Node leader = cluster.leader();
    Optional<String> next =
        cluster.nodes.stream()
            .filter(node -> node != leader && node != follower)
            .map(node -> node.id)
            .findFirst();
    leader.consensus.transferLeadership(next).get(30, TimeUnit.SECONDS);
    cluster.write(10);
  }

  private interface Offer {
    InstallSnapshotResult send() throws IOException;
  }

  /** The first chunk of a snapshot at this index, as the present leader would send it now. */
  private Offer offer(long index) {
    RaftServer.Division leader = cluster.leaderDivision();
    long term = leader.getInfo().getCurrentTerm();
    InstallSnapshotRequestProto chunk =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(leader.getMemberId().getGroupId()))
                    .setRequestorId(leader.getId().toByteString())
                    .setReplyId(RaftPeerId.valueOf(follower.id).toByteString()))
            .setLeaderTerm(term)
            .setLastRaftConfigurationLogEntryProto(
                LogProtoUtils.toLogEntryProto(
                    leader.getRaftConf(), null, leader.getRaftConf().getLogEntryIndex()))
            .setSnapshotChunk(
                InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                    .setRequestId("offer")
                    .setTermIndex(TermIndex.valueOf(term, index).toProto()))
            .build();
    return () -> leader.getRaftServer().getServerRpc().installSnapshot(chunk).getResult();
  }

  private static RaftServer.Division division(TestCluster.Node node) {
    return node.consensus.started().division();
  }

  private static long membersIndex(TestCluster.Node node) {
    return division(node).getRaftConf().getLogEntryIndex();
  }

  private long storedIndex() throws IOException {
    return MembershipFile.in(follower.current()).entry().getIndex();
  }
}
