package io.caxton.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.LogPosition;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.NodeRole;
import io.caxton.v1.ReadSnapshotFileRequest;
import io.caxton.v1.ReadSnapshotFileResponse;
import io.caxton.v1.SnapshotManifest;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerSnapshotsTest {
  @TempDir Path folder;

  private final PeerChannels channels =
      new PeerChannels(InsecureChannelCredentials.create(), System::nanoTime);
  private final List<Server> servers = new ArrayList<>();
  private final List<NodeAddress> members = new ArrayList<>();
  private volatile String leader = "";

  @AfterEach
  void close() {
    channels.close();
    servers.forEach(Server::shutdownNow);
  }

  @Test
  void shouldGoOnWithTheNodeWhoseFilesItHasWhenAnotherOneLeads() throws Exception {
    Node first = new Node("n1");
    Node second = new Node("n2");
    Node away = new Node("n3");
    first.ships(5, away);
    first.write(11);

    second.ships(10, away);

    assertThat(away.store.newest()).isEqualTo(first.store.newest());
  }

  @Test
  void shouldTurnToTheLeaderWhenThatNodeHasNothingNewEnough() throws Exception {
    Node first = new Node("n1");
    Node second = new Node("n2");
    Node away = new Node("n3");
    first.ships(5, away);

    second.ships(10, away);

    assertThat(away.store.newest()).isEqualTo(second.store.newest());
  }

  @Test
  void shouldTakeNothingOfANodeThatDoubtsItsState() throws Exception {
    Node first = new Node("n1");
    Node second = new Node("n2");
    Node away = new Node("n3");
    first.ships(5, away);
    first.write(11);
    first.inDoubt = true;

    second.ships(10, away);

    assertThat(away.store.newest()).isEqualTo(second.store.newest());
  }

  @Test
  void shouldAskNobodyForASnapshotThatIsOlderThanItsOwn() throws Exception {
    Node first = new Node("n1");
    Node away = new Node("n3");
    SnapshotManifest own = away.write(20);
    servers.forEach(Server::shutdownNow);

    first.ships(10, away);

    assertThat(away.store.newest()).contains(own);
  }

  private ConsensusStatus status() {
    return new ConsensusStatus(
        NodeRole.NODE_ROLE_FOLLOWER,
        1,
        false,
        Optional.of(leader),
        0,
        0,
        LogPosition.NONE,
        0,
        0,
        members,
        true,
        true);
  }

  private final class Node extends NodeGrpc.NodeImplBase {
    private final String id;
    private final SnapshotStore store;
    private final PeerSnapshots snapshots;
    private volatile boolean inDoubt;

    Node(String id) throws IOException {
      this.id = id;
      store = SnapshotStore.open(folder.resolve(id));
      snapshots =
          new PeerSnapshots(
              id, store, channels, () -> "key", PeerSnapshotsTest.this::status, () -> false);
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
              .addService(this)
              .build()
              .start();
      servers.add(server);
      members.add(
          NodeAddress.newBuilder()
              .setNodeId(id)
              .setClientAddress("127.0.0.1:" + server.getPort())
              .build());
    }

    SnapshotManifest write(long index) throws Exception {
      return SmallSnapshots.write(store, index);
    }

    void ships(long index, Node follower) throws Exception {
      leader = id;
      follower.snapshots.fetch(new LogPosition(1, index), store.file(write(index)));
    }

    @Override
    public void readSnapshotFile(
        ReadSnapshotFileRequest request, StreamObserver<ReadSnapshotFileResponse> call) {
      try (InputStream file =
          Channels.newInputStream(snapshots.unless(() -> inDoubt).open(request.getFileName()))) {
        call.onNext(
            ReadSnapshotFileResponse.newBuilder().setData(ByteString.readFrom(file)).build());
        call.onCompleted();
      } catch (IOException e) {
        call.onError(e);
      }
    }
  }
}
